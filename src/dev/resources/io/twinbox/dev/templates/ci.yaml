# Checks and tests every topic. Set the repository's variable TWINBOX_URL to the address of twinbox-VERSION.tar.gz.
name: Twinbox
on: [push, pull_request]
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    defaults:
      run:
        shell: bash
        working-directory: '%FOLDER%'
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - name: Install Twinbox
        env:
          TWINBOX_URL: ${{ vars.TWINBOX_URL }}
        run: |
          mkdir "$RUNNER_TEMP/twinbox"
          curl --fail --location "${TWINBOX_URL:?Set this variable of the repository}" | tar -xz --strip-components=1 -C "$RUNNER_TEMP/twinbox"
          echo "$RUNNER_TEMP/twinbox/bin" >>"$GITHUB_PATH"
      - run: twinbox check topics --strict
      - run: twinbox test topics --strict --junit "$RUNNER_TEMP/twinbox-tests.xml"
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: twinbox-tests
          path: ${{ runner.temp }}/twinbox-tests.xml
