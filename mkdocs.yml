# The manual as a website: mkdocs serve. CONTRIBUTING.md says how to install it.
site_name: Twinbox
site_dir: target/site
hooks: [.ci/manual.py]
watch: [README.md]

theme:
  name: material
  font: false
  features: [content.code.copy, navigation.footer, navigation.sections, navigation.tabs, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}

markdown_extensions:
  - toc: {permalink: true}
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format

validation:
  omitted_files: warn
  unrecognized_links: warn
  anchors: warn

not_in_nav: |
  /adr/
  /older-upgrades/
  /source/

nav:
  - The core path:
      - Overview: index.md
      - All pages: contents.md
      - Learn:
          - install.md
          - tutorial-bigquery.md
          - concepts.md
      - Build:
          - start-a-project.md
          - add-a-topic.md
          - query.md
      - Run:
          - serve.md
          - configure.md
          - go-live.md
      - Operate:
          - operate.md
          - runbook.md
          - restore.md
  - Guides:
      - Handlers:
          - handlers.md
          - test-a-topic.md
          - change-your-tables.md
      - BigQuery and amounts:
          - query-recipes.md
          - preview.md
          - reconcile.md
      - Other events:
          - emit-from-a-service.md
          - only-an-outbox.md
          - schedule.md
          - other-publishers.md
          - subscribe-without-twinbox.md
      - Production:
          - cloud-run.md
          - check-google-cloud.md
          - staging.md
          - console.md
          - change-a-running-system.md
          - prometheus.md
          - backups.md
          - restore-special-cases.md
      - Advanced:
          - edit-built-in-routes.md
          - share-transactions.md
          - add-jars.md
      - Examples:
          - source/examples/billing/README.md
          - source/examples/shop/README.md
  - Calls:
      - tutorial.md
      - call-an-external-service.md
      - write-a-request.md
      - connect-to-a-service.md
      - send-email.md
      - send-webhooks.md
      - restore-calls.md
  - Kubernetes:
      - deploy.md
      - operate-kubernetes.md
      - capacity.md
      - deploy-variants.md
  - Reference:
      - Interfaces:
          - commands.md
          - settings.md
          - sql.md
          - reference.md
          - payload-encoding.md
      - What to expect:
          - guarantees.md
          - stability.md
          - source/SECURITY.md
          - benchmarks.md
      - Versions:
          - source/CHANGELOG.md
          - upgrade.md
          - upgrade-from-0.10.md
          - upgrade-from-0.9.md
      - For contributors:
          - source/CONTRIBUTING.md
          - architecture.md
          - Design decisions: adr/index.md
