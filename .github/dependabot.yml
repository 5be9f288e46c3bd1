version: 2
updates:
# One pull request updates all modules, because hack/controlplane must use the operator's versions.
# If a test reports a difference, run hack/controlplane/sync.sh on the branch.
- package-ecosystem: gomod
  directories: [/, /hack/*, /hack/tools/*, /charts/test]
  schedule: {interval: weekly}
  commit-message: {prefix: deps}
  groups:
    go: {patterns: ["*"]}
  # CONTRIBUTING.md has the reasons. Update these by hand, when controller-runtime moves to a new minor version.
  ignore:
  - {dependency-name: "k8s.io/*", versions: [">= 0.38.0, < 1.0.0"]}
  - {dependency-name: k8s.io/kubernetes, versions: [">= 1.38.0"]}
  - {dependency-name: k8s.io/kube-openapi}
  - {dependency-name: github.com/google/cel-go}
  - {dependency-name: "sigs.k8s.io/kustomize/*"}
- package-ecosystem: github-actions
  directory: /
  schedule: {interval: weekly}
  commit-message: {prefix: ci}
  groups:
    actions: {patterns: ["*"]}
- package-ecosystem: pip
  directory: /hack/docs
  schedule: {interval: monthly}
  commit-message: {prefix: docs}
  groups:
    docs: {patterns: ["*"]}
