name: Newest PostgreSQL
# A patch of PostgreSQL can break Twinbox without any commit. Each run pulls the newest image of each version.
on:
  schedule:
    - cron: 43 3 * * 5
  workflow_dispatch:
permissions:
  contents: read
jobs:
  postgres:
    uses: ./.github/workflows/test.yaml
    with:
      commands: >-
        [".ci/postgres 14", ".ci/postgres 15", ".ci/postgres 16", ".ci/postgres 17", ".ci/postgres 18", ".ci/postgres 19"]
