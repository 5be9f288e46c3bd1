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
- Start:
  - start/tutorial.md
  - start/install.md
- Compose:
  - compose/required-resources.md
  - compose/functions.md
  - compose/xrs-and-claims.md
  - compose/xrds.md
  - compose/schedulers.md
  - compose/operations.md
  - compose/packages.md
- Protect data:
  - protect/safeguards.md
  - protect/passwords.md
  - protect/not-protected.md
  - protect/teardowns.md
- Change:
  - change/refactoring.md
  - change/rollouts.md
  - change/diff.md
  - change/plugin.md
- Migrate:
  - migrate/take-over.md
  - migrate/roll-back.md
  - migrate/differences.md
- Operate:
  - operate/gitops.md
  - operate/scaling.md
  - operate/performance.md
  - operate/security.md
  - operate/backup-restore.md
  - operate/runbook.md
- Reference:
  - API reference: reference/api.md
  - reference/conditions.md
  - reference/annotations.md
  - reference/flags.md
  - reference/metrics.md
  - reference/limits.md
  - reference/query-api.md
- Develop:
  - development/architecture.md
  - development/testing.md
  - development/benchmarks.md
  - development/releasing.md
