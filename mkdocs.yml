# Configures make docs. See docs/development/testing.md.
site_name: Crosswatch
site_description: A Kubernetes operator that implements Crossplane's API and watches what each XR depends on.
repo_url: https://github.com/crosswatch-io/crosswatch
edit_uri: edit/main/docs/
site_dir: dist/site
exclude_docs: "*.go"
strict: true
# Links name files, so the site also works without a web server.
use_directory_urls: false

theme:
  name: material
  custom_dir: hack/docs/theme
  font: false # Use system fonts instead of Google Fonts.
  features: [content.code.copy, navigation.footer, navigation.tabs, search.highlight]
  palette:
  - media: "(prefers-color-scheme: light)"
    scheme: default
  - media: "(prefers-color-scheme: dark)"
    scheme: slate
extra_css: [site.css]

hooks: [hack/docs/hooks.py]

markdown_extensions:
- pymdownx.highlight
- pymdownx.superfences
- toc: {permalink: true}

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

nav:
- Home: README.md
- Get started:
  - Tutorial: start/getting-started.md
  - start/demo.md
  - start/when.md
  - start/install.md
  - start/helm.md
- Composition:
  - composition/functions.md
  - composition/selecting.md
  - composition/rollouts.md
  - composition/applying.md
  - composition/watching.md
  - composition/scheduling.md
  - composition/claims.md
  - composition/operations.md
  - composition/data-loss.md
  - composition/deletion-safeguards.md
  - composition/refactoring.md
  - composition/deletion-policies.md
  - composition/definitions.md
  - composition/admission.md
- Packages:
  - packages/packages.md
  - packages/package-runtime.md
  - packages/registries.md
- kubectl plugin:
  - plugin/kubectl-plugin.md
  - plugin/diff.md
- Migrate:
  - migrate/replace-crossplane.md
  - migrate/compatibility.md
  - migrate/check.md
  - migrate/rollback-checks.md
- Operate:
  - operate/security.md
  - operate/gitops.md
  - operate/scaling.md
  - operate/performance.md
  - operate/backup-restore.md
  - operate/runbook.md
- Reference:
  - API reference: reference/api.md
  - reference/annotations.md
  - reference/conditions.md
  - reference/flags.md
  - reference/metrics.md
  - reference/query-api.md
  - reference/safeguards.md
  - reference/rollout-rules.md
- Development:
  - development/architecture.md
  - development/testing.md
  - development/interop.md
  - development/benchmarks.md
  - development/releasing.md
