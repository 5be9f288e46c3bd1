# A GitHub Actions workflow that comments on a pull request with its effects. Copy it to
# .github/workflows in the repository of your platform. See docs/plugin/diff.md.
name: preview
on:
  pull_request:
    paths: ["platform/**"]
permissions:
  contents: read
  pull-requests: write
concurrency:
  group: preview-${{ github.event.number }}
  cancel-in-progress: true
jobs:
  diff:
    # A preview can read Secrets. Skip forks, and give the environment required reviewers.
    if: github.event.pull_request.head.repo.full_name == github.repository
    environment: preview
    # An ephemeral runner that reaches the cluster, and has kubectl, kubectl-crosswatch and gh.
    runs-on: self-hosted
    steps:
    - uses: actions/checkout@v4
      with:
        persist-credentials: false
    - name: Preview
      env:
        KUBECONFIG: ${{ runner.temp }}/kubeconfig
        KUBECONFIG_DATA: ${{ secrets.KUBECONFIG }} # docs/start/preview-crossplane.md lists its permissions
      run: |
        (umask 077 && printenv KUBECONFIG_DATA >"$KUBECONFIG")
        kubectl kustomize platform >"$RUNNER_TEMP/platform.yaml"
        # Exit code 3 means differences. Removed manifests are previewed only with --delete.
        kubectl crosswatch diff -f "$RUNNER_TEMP/platform.yaml" -o markdown >"$RUNNER_TEMP/diff.md" || [ $? -eq 3 ]
    - name: Comment
      if: ${{ !cancelled() }}
      env:
        GH_TOKEN: ${{ github.token }}
        NUMBER: ${{ github.event.number }}
      run: |
        # The comment on an earlier commit must not outlive a failure.
        [ -s "$RUNNER_TEMP/diff.md" ] || echo "### Crosswatch: the preview failed" >"$RUNNER_TEMP/diff.md"
        gh pr comment "$NUMBER" --edit-last --create-if-none --body-file "$RUNNER_TEMP/diff.md"
