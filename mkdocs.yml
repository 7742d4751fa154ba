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
  - The core path:
      - Overview: index.md
      - All pages: contents.md
      - Learn:
          - install.md
          - tutorial-bigquery.md
          - concepts.md
      - Build:
          - start-a-project.md
          - query.md
      - Run:
          - serve.md
          - go-live.md
      - Operate:
          - operate.md
          - restore.md
  - Guides:
      - Handlers:
          - handlers.md
          - test-a-topic.md
      - BigQuery and amounts:
          - query-recipes.md
          - reconcile.md
      - Other events:
          - emit-from-a-service.md
          - receive-webhooks.md
          - other-publishers.md
      - Calls:
          - tutorial.md
          - call-an-external-service.md
          - write-a-request.md
          - email-and-webhooks.md
      - Deployment:
          - cloud-run.md
          - deploy.md
          - deploy-variants.md
      - Production:
          - runbook.md
          - change-a-running-system.md
          - restore-special-cases.md
          - upgrade.md
      - Advanced:
          - edit-built-in-routes.md
          - add-jars.md
      - Examples:
          - source/examples/billing/README.md
          - source/examples/shop/README.md
  - Reference:
      - Interfaces:
          - commands.md
          - settings.md
          - rules.md
          - sql.md
          - reference.md
      - What to expect:
          - guarantees.md
          - source/SECURITY.md
          - benchmarks.md
          - source/CHANGELOG.md
      - For contributors:
          - source/CONTRIBUTING.md
          - architecture.md
          - Design decisions: adr/index.md
