name: Nightly

on:
  schedule:
  - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        include:
        - {name: oldest-kubernetes, run: make test-all KUBERNETES=1.30}
        - {name: default-kubernetes, run: make test-all KUBERNETES=1.37}
        - {name: newest-kubernetes, run: make test-all KUBERNETES=1.38}
        - {name: race, run: make test-all CGO_ENABLED=1 TESTFLAGS=-race}
        - {name: simulated, run: hack/simulate.sh 3h make test-sim CRASH_EVERY=1}
        - {name: scenarios-on-a-real-server, run: make test-sim SERVER=real SEEDS=10}
        - {name: soak, run: make test-soak}
        - {name: fuzz, run: make fuzz FUZZTIME=5m}
    steps:
    - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262 # v4.4.0
      with:
        persist-credentials: false
    - uses: actions/setup-go@40f1582b2485089dde7abd97c1529aa768e1baff # v5.6.0
      with:
        go-version: 1.27.x
        check-latest: true
        cache-dependency-path: "**/go.sum"
    - run: ${{ matrix.run }}
    - name: Keep the logs of failed scenarios and the failing fuzz inputs
      if: ${{ !cancelled() }}
      uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
      with:
        name: ${{ matrix.name }}-results
        path: |
          dist/test
          **/testdata/fuzz
        if-no-files-found: ignore
