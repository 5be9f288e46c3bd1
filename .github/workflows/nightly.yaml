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
        - {name: all, make: test-all RACE=true}
        - {name: simulated, make: test-sim DURATION=3h CRASH_EVERY=1}
        - {name: scenarios-on-a-real-server, make: test-sim SERVER=real SEEDS=10}
        - {name: soak, make: test-soak RACE=true}
        - {name: fuzz, make: fuzz RACE=true FUZZTIME=5m}
    steps:
    - uses: actions/checkout@v4
      with:
        persist-credentials: false
    - uses: actions/setup-go@v5
      with:
        go-version-file: go.mod
        cache-dependency-path: "**/go.sum"
    - name: Cache the control plane
      uses: actions/cache@v4
      with:
        path: bin/k8s
        key: controlplane-${{ runner.os }}-${{ hashFiles('hack/controlplane/go.mod', 'hack/controlplane/build.sh') }}
    - run: make ${{ matrix.make }}
    - name: Keep the test results and failing fuzz inputs
      if: ${{ !cancelled() }}
      uses: actions/upload-artifact@v4
      with:
        name: ${{ matrix.name }}-results
        path: |
          dist/test
          **/testdata/fuzz
        if-no-files-found: ignore
