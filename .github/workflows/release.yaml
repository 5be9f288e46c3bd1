# See docs/development/releasing.md. This file's name is part of the identity that users verify.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+", "v[0-9]+.[0-9]+.[0-9]+-*"]

# The jobs that build cannot publish or sign, and the jobs that publish build nothing.
permissions: {}

concurrency: ${{ github.workflow }}-${{ github.ref }}

env:
  VERSION: ${{ github.ref_name }}
  RELEASE_REGISTRY: ghcr.io/${{ github.repository_owner }}
  RELEASE_URL: ${{ github.server_url }}/${{ github.repository }}/releases/download/${{ github.ref_name }}

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    permissions:
      contents: read
    steps:
    - uses: actions/checkout@v4
      with:
        persist-credentials: false
    - uses: actions/setup-go@v5
      with:
        # go.mod names the oldest supported patch release, which lacks security fixes.
        go-version: 1.26.x
        check-latest: true
        cache: false # Other workflows can write to the cache.
    - uses: mamba-org/setup-micromamba@v2
      with:
        environment-file: hack/release/tools.yaml
    - run: make vulncheck
    - run: micromamba run -n release make release
    - uses: actions/upload-artifact@v4
      with:
        name: release
        path: |
          dist/image
          dist/release
        if-no-files-found: error

  build-docs:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: read
    steps:
    - uses: actions/checkout@v4
      with:
        persist-credentials: false
    - uses: actions/setup-python@v5
      with:
        python-version: "3.12"
    - run: pip install -r hack/docs/requirements.txt
    - run: make docs
    - uses: actions/upload-pages-artifact@v3
      with:
        path: dist/site

  publish:
    needs: [build, build-docs]
    runs-on: ubuntu-latest
    timeout-minutes: 20
    permissions:
      contents: write # the GitHub release
      packages: write # the image and the chart
      id-token: write # keyless signing
    environment: release # Protect it in the repository's settings.
    steps:
    # A rerun or a moved tag would overwrite the image and the chart. Listing the releases, unlike
    # viewing one, distinguishes an API error from a missing release.
    - name: Fail if the release exists
      env:
        GH_TOKEN: ${{ github.token }}
      run: |
        tags=$(gh api --paginate "repos/$GITHUB_REPOSITORY/releases" --jq '.[].tag_name')
        if grep -Fxq -- "$VERSION" <<<"$tags"; then
          echo "::error::Release $VERSION already exists. Tag a new version."
          exit 1
        fi
    - uses: actions/checkout@v4
      with:
        persist-credentials: false
    - uses: mamba-org/setup-micromamba@v2
      with:
        environment-file: hack/release/tools.yaml
    - uses: actions/download-artifact@v4
      with:
        name: release
        path: dist
    - name: Log in for crane, cosign and Helm
      env:
        GH_TOKEN: ${{ github.token }}
      run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
    - run: micromamba run -n release make publish
    - name: Create the GitHub release
      env:
        GH_TOKEN: ${{ github.token }}
        PRERELEASE: ${{ contains(github.ref_name, '-') }}
      run: >-
        gh release create "$VERSION" dist/release/* --verify-tag --prerelease="$PRERELEASE"
        --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$VERSION/CHANGELOG.md)."

  publish-docs:
    needs: publish
    if: ${{ !contains(github.ref_name, '-') }}
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
    - id: deploy
      uses: actions/deploy-pages@v4
