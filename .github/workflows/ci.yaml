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
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        targets:
        - verify
        - demo-tutorial demo-platform tour
        - test RACE=true
        - ci-e2e ci-chart
        - ci-integration ci-real-scenarios ci-engine
        - ci-long-scenarios ci-safety ci-scheduling
    steps:
    - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262 # v4.4.0
      with:
        persist-credentials: false
    - uses: actions/setup-go@40f1582b2485089dde7abd97c1529aa768e1baff # v5.6.0
      with:
        go-version: 1.27.x
        check-latest: true
        cache: false
    # Each job compiles different packages, so it needs its own cache.
    - uses: actions/cache@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0
      with:
        path: |
          ~/.cache/go-build
          ~/.cache/golangci-lint
          ~/go/pkg/mod
        key: go-${{ matrix.targets }}-${{ hashFiles('**/go.sum') }}
    - run: make --keep-going ${{ matrix.targets }}
    - name: List the flaky tests, which the next commit must fix
      if: ${{ !cancelled() }}
      run: |
        grep --no-filename --no-messages ': 4 runs, 1 failures$' dist/test/results/*.reruns | sed 's/^/::warning title=Flaky test::/'
    - name: Keep the logs of failed scenarios
      if: ${{ failure() }}
      uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
      with:
        name: ${{ matrix.targets }}-logs
        path: dist/test
        if-no-files-found: ignore

  docs:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
    - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262 # v4.4.0
      with:
        persist-credentials: false
    - uses: actions/setup-python@a26af69be951a213d495a4c3e4e4022e16d87065 # v5.6.0
      with:
        python-version: "3.12"
    - run: pip install -r hack/docs/requirements.txt
    - run: make docs

  alerts:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
    - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262 # v4.4.0
      with:
        persist-credentials: false
    - name: Install promtool
      run: sudo apt-get update && sudo apt-get install --yes prometheus
    - run: make test-alerts

  workflows:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
    - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262 # v4.4.0
      with:
        persist-credentials: false
    - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
      with:
        environment-file: hack/release/tools.yaml
    - run: micromamba run -n release make lint-workflows
