name: Test
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      commands:
        description: A JSON list of commands that replace the usual ones
        type: string
permissions:
  contents: read
jobs:
  test:
    name: ${{ matrix.command }}
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(inputs.commands || '[".ci/run", ".ci/postgres 14", ".ci/postgres 19"]') }}
    steps:
      - uses: actions/checkout@v7
        with:
          # A test builds the last release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
      - name: Let Chromium use its sandbox
        run: sudo sysctl --ignore kernel.apparmor_restrict_unprivileged_userns=0
      - run: sudo .ci/packages
      - run: ${{ matrix.command }}
      - if: ${{ failure() }}
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ strategy.job-index }}
          path: |
            target/*-reports
            target/processes
