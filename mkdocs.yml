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
  /source/

nav:
  - Start:
      - Overview: index.md
      - install.md
      - tutorial.md
      - tutorial-bigquery.md
      - only-an-outbox.md
      - concepts.md
  - Build:
      - Your project:
          - start-a-project.md
          - add-a-topic.md
          - test-a-topic.md
          - change-your-tables.md
      - Events:
          - emit-from-a-service.md
          - schedule.md
          - other-publishers.md
          - subscribe-without-twinbox.md
      - BigQuery and amounts:
          - query.md
          - preview.md
          - reconcile.md
      - External services:
          - call-an-external-service.md
          - write-a-request.md
          - connect-to-a-service.md
          - send-email.md
          - send-webhooks.md
      - Advanced:
          - share-transactions.md
          - add-jars.md
          - edit-built-in-routes.md
      - Examples:
          - source/examples/shop/README.md
          - source/examples/billing/README.md
  - Deploy:
      - serve.md
      - cloud-run.md
      - deploy.md
      - configure.md
      - staging.md
      - capacity.md
      - deploy-variants.md
      - go-live.md
  - Operate:
      - operate.md
      - console.md
      - runbook.md
      - change-a-running-system.md
      - restore.md
      - backups.md
      - upgrade.md
  - Reference:
      - commands.md
      - settings.md
      - sql.md
      - reference.md
      - payload-encoding.md
      - guarantees.md
      - source/SECURITY.md
      - benchmarks.md
  - Appendix:
      - Versions:
          - source/CHANGELOG.md
          - upgrade-from-0.9.md
          - upgrade-from-0.8.md
          - upgrade-from-0.7.md
          - upgrade-from-0.6.md
          - upgrade-from-0.5.md
          - upgrade-from-0.4.md
          - upgrade-from-0.3.md
          - upgrade-from-0.2.md
          - upgrade-from-0.1.md
      - For contributors:
          - source/CONTRIBUTING.md
          - architecture.md
          - Design decisions: adr/index.md
