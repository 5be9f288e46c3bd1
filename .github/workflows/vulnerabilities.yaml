name: Vulnerabilities

on:
  pull_request:
  schedule:
  - cron: "43 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  govulncheck:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
    - uses: actions/checkout@v4
      with:
        persist-credentials: false
    - uses: actions/setup-go@v5
      with:
        go-version: 1.26.x # as in release.yaml
        check-latest: true
    - run: make vulncheck
