name: Long tests
on:
  schedule:
    - cron: 17 3 * * 1
  workflow_dispatch:
permissions:
  contents: read
jobs:
  long:
    uses: ./.github/workflows/test.yaml
    with:
      commands: >-
        ["source .ci/tools.sh && mvn --batch-mode --no-transfer-progress -Plong verify -Dgroups=upgrade",
        "source .ci/tools.sh && mvn --batch-mode --no-transfer-progress -Plong verify -Dgroups=simulation",
        "source .ci/tools.sh && mvn --batch-mode --no-transfer-progress -Plong verify -DexcludedGroups=upgrade,simulation"]
