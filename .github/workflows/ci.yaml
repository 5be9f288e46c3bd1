name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # The targets of .ci/run.
  make:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        targets: [verify, demo-check demo-platform tour, test, test-race, test-ci]
    steps:
    - uses: actions/checkout@v4
      with:
        persist-credentials: false
    - uses: actions/setup-go@v5
      with:
        go-version-file: go.mod
        cache: false
    # Each job compiles different packages, so it needs its own cache.
    - uses: actions/cache@v4
      with:
        path: |
          ~/.cache/go-build
          ~/.cache/golangci-lint
          ~/go/pkg/mod
        key: go-${{ matrix.targets }}-${{ hashFiles('**/go.sum') }}
    - run: make ${{ matrix.targets }}
    - name: Keep the logs of failed scenarios
      if: ${{ failure() }}
      uses: actions/upload-artifact@v4
      with:
        name: ${{ matrix.targets }}-logs
        path: dist/test
        if-no-files-found: ignore

  docs:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
    - uses: actions/checkout@v4
      with:
        persist-credentials: false
    - uses: actions/setup-python@v5
      with:
        python-version: "3.12"
    - run: pip install -r hack/docs/requirements.txt
    - run: make docs

  alerts:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
    - uses: actions/checkout@v4
      with:
        persist-credentials: false
    - name: Install promtool
      run: sudo apt-get update && sudo apt-get install --yes prometheus
    - run: make test-alerts

  workflows:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
    - uses: actions/checkout@v4
      with:
        persist-credentials: false
    - uses: mamba-org/setup-micromamba@v2
      with:
        environment-file: hack/release/tools.yaml
    - run: micromamba run -n release make lint-workflows
