# A GitHub Actions workflow that comments on a pull request with its effects on a Crossplane or
# Crosswatch cluster. Copy it to .github/workflows in the repository of your platform, and replace
# "platform" with the directory of your manifests or kustomization. See docs/plugin/diff.md.
name: preview
on: pull_request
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
    # An ephemeral runner that reaches the cluster, and has git, kubectl, kubectl-crosswatch and gh.
    runs-on: self-hosted
    steps:
    - uses: actions/checkout@v4
      with:
        fetch-depth: 2 # The merge commit, whose first parent is the target branch.
        persist-credentials: false
    - name: Preview
      env:
        KUBECONFIG: ${{ runner.temp }}/kubeconfig
        KUBECONFIG_DATA: ${{ secrets.KUBECONFIG }} # With a token of the ServiceAccount in config/diff.
      run: |
        (umask 077 && printenv KUBECONFIG_DATA >"$KUBECONFIG")
        git worktree add --detach "$RUNNER_TEMP/base" HEAD^1
        # The pull request can add or remove the whole directory.
        mkdir -p platform "$RUNNER_TEMP/base/platform"
        # Add -n if your deployment tool sets the namespace of the manifests.
        # The step fails if the change fails, is destructive, or cannot be previewed completely.
        kubectl crosswatch diff -f platform --base "$RUNNER_TEMP/base/platform" -o markdown >"$RUNNER_TEMP/diff.md"
    - name: Comment
      if: ${{ !cancelled() }}
      env:
        GH_TOKEN: ${{ github.token }}
        NUMBER: ${{ github.event.number }}
      run: |
        # The comment on an earlier commit must not outlive a failure.
        [ -s "$RUNNER_TEMP/diff.md" ] || echo "### The preview did not run" >"$RUNNER_TEMP/diff.md"
        gh pr comment "$NUMBER" --edit-last --create-if-none --body-file "$RUNNER_TEMP/diff.md"
