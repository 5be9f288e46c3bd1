# The conda environment of make release, make publish and make lint-workflows.
name: release
channels: [conda-forge]
dependencies:
- actionlint=1.7.12
- cosign=3.0.4
- crane=0.21.6
- goreleaser=2.11.2
- kubernetes-helm=4.2.0
- syft=1.44.0
