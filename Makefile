# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0

SHELL := /usr/bin/env bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help

# The binaries, the tests, the tools, the linter and the control plane all use these settings, so only
# the race detector compiles the dependencies again. -trimpath lets all checkouts share the build cache.
export GOFLAGS     := $(sort $(GOFLAGS) $(shell go env GOFLAGS) -trimpath -gcflags=all=-dwarf=false)
export CGO_ENABLED := 0

# Tools run from the modules that pin them; Go builds each once and keeps it in its cache.
CONTROLLER_GEN := go tool -modfile=hack/tools/go.mod controller-gen
KUSTOMIZE      := go tool -modfile=$(CURDIR)/hack/tools/go.mod kustomize
CRD_REF_DOCS   := go tool -modfile=hack/tools/go.mod crd-ref-docs
GOTESTSUM      := go tool -modfile=$(CURDIR)/hack/tools/go.mod gotestsum
GOLANGCI_LINT  := "$$(go tool -n -modfile=$(CURDIR)/hack/tools/golangci-lint/go.mod golangci-lint)"
KUBECTL        ?= kubectl
CONTAINER_TOOL ?= docker

# Each choice of KUBEBUILDER_ASSETS or KUBERNETES=1.30 has its own directory of control plane binaries.
ASSETS := $(CURDIR)/bin/k8s$(if $(KUBEBUILDER_ASSETS),-assets,$(KUBERNETES:%=-%))
INSTALL_CONTROLPLANE := hack/controlplane/install.sh $(ASSETS) etcd kube-apiserver kubectl

# The output of crosswatch --version.
VERSION ?= $(shell git describe --tags --always --dirty 2>/dev/null)
LDFLAGS  = -X github.com/crosswatch-io/crosswatch/internal/version.version=$(VERSION)

# The operator image. Defaults to the one in config/manager.
CONFIG_IMG_NAME    := $(shell awk '{ gsub(/"/, "") } /newName:/ { print $$2 }' config/manager/kustomization.yaml)
CONFIG_IMG_VERSION := $(shell awk '{ gsub(/"/, "") } /newTag:/ { print ":" $$2 } /digest:/ { print "@" $$2 }' config/manager/kustomization.yaml)
IMG                ?= $(CONFIG_IMG_NAME)$(CONFIG_IMG_VERSION)
PLATFORMS          ?= linux/$(shell go env GOARCH)
CONFIG             ?= config/default
WAIT               ?= 5m

FUZZTIME ?= 60s
BENCH    ?= platform
FUNCTION ?= scripted

##@ General

.PHONY: help
help: ## List the targets.
	@awk 'BEGIN { FS = ":.*## " } \
		/^##@ / { printf "\n\033[1m%s\033[0m\n", substr($$0, 5) } \
		/^[a-z0-9-]+:.*## / { printf "  \033[36m%-18s\033[0m %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

##@ Demo

# The demo runs the operator in its own process. One go build compiles and links in parallel.
DEMO_BUILD = @hack/go-build.sh bin/ '$(LDFLAGS)' ./examples/demo ./cmd/kubectl-crosswatch ./examples/packages/cmd/function

# The demo runs this command after it has shown its results, because compiling can take minutes.
# The command needs the user's KUBEBUILDER_ASSETS, which the recipes override.
DEMO_FLAGS = --install-controller-manager='KUBEBUILDER_ASSETS="$(KUBEBUILDER_ASSETS)" $(INSTALL_CONTROLPLANE) kube-controller-manager'

.PHONY: bin/demo
bin/demo:
	@$(INSTALL_CONTROLPLANE)
	$(DEMO_BUILD)

.PHONY: bin/provider
bin/provider: controlplane
	$(DEMO_BUILD) ./examples/packages/cmd/provider

.PHONY: demo
demo: bin/demo ## Run the scheduler demo on a local control plane until Ctrl-C.
	@KUBEBUILDER_ASSETS=$(ASSETS) bin/demo $(DEMO_FLAGS)

.PHONY: demo-check
demo-check: bin/demo ## Run the demo, check its results and measure propagation latency.
	@KUBEBUILDER_ASSETS=$(ASSETS) bin/demo --rounds=20

.PHONY: demo-tutorial
demo-tutorial: bin/demo ## Run the checks of make demo-check, and then the suggested why command and the tutorial in the same demo.
	@KUBEBUILDER_ASSETS=$(ASSETS) bin/demo $(DEMO_FLAGS) --rounds=20 --tutorial

.PHONY: demo-platform
demo-platform: bin/provider ## Install, upgrade, roll back and uninstall a platform from a local registry, and check each step.
	@KUBEBUILDER_ASSETS=$(ASSETS) bin/demo --scenario=platform

.PHONY: tour
tour: bin/provider ## Keep all data through a template bug, an XRD typo, a rename, a bad release and a pruned XR. PAUSE=3s slows it down.
	@KUBEBUILDER_ASSETS=$(ASSETS) bin/demo --scenario=tour $(PAUSE:%=--pause=%)

.PHONY: record-tour
record-tour: bin/provider ## Record three scenes of the tour into docs/start/tour.gif. Needs asciinema, VHS and ffmpeg.
	rm -rf dist/tour && mkdir -p dist
	KUBEBUILDER_ASSETS=$(ASSETS) asciinema rec --overwrite -c 'bin/demo --scenario=tour --pause=2s' dist/tour.cast
	grep -q 'tour: passed' dist/tour.cast
	TMPDIR=$(CURDIR)/dist vhs hack/docs/tour.tape
	@# VHS would write a much larger GIF, with 25 frames per second and 256 colors.
	ffmpeg -v error -y -framerate 2 -i dist/tour/frame-text-%05d.png \
		-vf 'pad=iw+24:ih+24:12:12:0x171717,split[a][b];[a]palettegen=32[p];[b][p]paletteuse=dither=none' docs/start/tour.gif

##@ Deploy to the current kubectl context

.PHONY: require-image
require-image:
	@$(if $(filter file,$(origin IMG)),$(error No image is published. Set IMG to a name for your own build, such as registry.example.org/crosswatch:v1))

.PHONY: quickstart
quickstart: require-image ## Build image IMG, push it or load it into KIND_CLUSTER=, deploy it with the query API, and wait.
	@CONFIG=$(if $(filter file,$(origin CONFIG)),config/overlays/quickstart,$(CONFIG)) hack/quickstart.sh $(KUBECTL)

.PHONY: install
install: ## Install the CRDs.
	$(KUSTOMIZE) build config/crd | $(KUBECTL) apply --server-side -f -

.PHONY: run
run: build ## Run the operator on this host, without webhooks, until Ctrl-C. Needs make install. FLAGS= adds flags.
	@hack/run.sh $(KUBECTL)

# The operator deletes these policies after the last XRD and provider, unless it is stopped first.
IN_USE_POLICIES := validatingadmissionpolicybinding,validatingadmissionpolicy crosswatch-in-use crosswatch-protected-data

.PHONY: uninstall
uninstall: ## Delete the CRDs and all their objects. Delete all XRDs, Usages and packages first.
	$(KUSTOMIZE) build config/crd | hack/check-uninstall.sh $(KUBECTL)
	$(KUBECTL) delete --ignore-not-found $(IN_USE_POLICIES)
	$(KUSTOMIZE) build config/crd | $(KUBECTL) delete --ignore-not-found -f -

.PHONY: deploy
deploy: require-image build-installer ## Install the CRDs and the operator from CONFIG=config/default with image IMG, and wait up to WAIT=5m.
	$(KUBECTL) apply --server-side -f dist/install.yaml
	WAIT=$(WAIT) hack/wait-deployed.sh $(KUBECTL) <dist/install.yaml

.PHONY: undeploy
undeploy: ## Delete the operator and CRDs in CONFIG=config/default, and all their objects, but not crossplane-system. Delete all XRDs, Usages and packages first.
	$(KUSTOMIZE) build $(CONFIG) | hack/check-uninstall.sh $(KUBECTL)
	$(KUBECTL) delete --ignore-not-found $(IN_USE_POLICIES)
	@# An APIService without a server blocks the deletion of all namespaces, even if CONFIG omits it.
	$(KUBECTL) delete apiservice v1alpha1.query.crosswatch.io --ignore-not-found
	$(KUSTOMIZE) build $(CONFIG) | $(KUBECTL) delete --ignore-not-found --selector='crosswatch.io/keep!=true' -f -
	@# Kubernetes can recreate an aggregated ClusterRole that is deleted together with its sources.
	$(KUSTOMIZE) build $(CONFIG) | $(KUBECTL) delete --ignore-not-found --selector='crosswatch.io/keep!=true' -f -
	$(KUBECTL) delete --ignore-not-found validatingadmissionpolicybinding,validatingadmissionpolicy crosswatch-keep-namespace

##@ Build

# gRPC's unused debug pages execute templates, for which the linker keeps every exported method. Without
# them, the binary is a quarter smaller, and fewer of its pages are resident.
.PHONY: build
build: ## Build the operator: bin/crosswatch.
	@GOFLAGS='$(GOFLAGS) -tags=grpcnotrace $(filter -race,$(TESTFLAGS))' hack/go-build.sh bin/ '$(LDFLAGS)' ./cmd/crosswatch

.PHONY: build-plugin
build-plugin: ## Build the kubectl plugin and its completion helper: bin/kubectl-crosswatch.
	@hack/go-build.sh bin/ '$(LDFLAGS)' ./cmd/kubectl-crosswatch
	ln -sf kubectl-crosswatch bin/kubectl_complete-crosswatch

.PHONY: image
image: ## Build image IMG into dist/image without a container engine (PLATFORMS=linux/amd64,linux/arm64; defaults to the host's). PUSH=true pushes it.
	go run ./hack/image --source=$(CURDIR) --output=$(CURDIR)/dist --tag=$(IMG) --platforms=$(PLATFORMS) $(PUSH:%=--push=%) \
		--ldflags='$(LDFLAGS)' --revision=$$(git rev-parse HEAD) --created=$$(git log -1 --format=%ct)

.PHONY: docker-build
docker-build: require-image ## Build image IMG from the Dockerfile with CONTAINER_TOOL=docker.
	$(CONTAINER_TOOL) build --build-arg LDFLAGS='$(LDFLAGS)' --tag $(IMG) .

.PHONY: docker-push
docker-push: require-image ## Push the image IMG that make docker-build built.
	$(CONTAINER_TOOL) push $(IMG)

.PHONY: build-installer
build-installer: ## Render CONFIG=config/default with image IMG into dist/install.yaml.
	mkdir -p dist/installer
	printf 'resources: [../../%s]\n' '$(CONFIG)' >dist/installer/kustomization.yaml
	cd dist/installer && $(KUSTOMIZE) edit set image $(CONFIG_IMG_NAME)=$(IMG)
	$(KUSTOMIZE) build dist/installer >dist/install.yaml

.PHONY: controlplane
controlplane: ## Install etcd, kube-apiserver, kubectl and kube-controller-manager into bin/k8s. KUBERNETES=1.30 selects a version, for any target.
	@$(INSTALL_CONTROLPLANE) kube-controller-manager

.PHONY: clean
clean: ## Remove build output, except the control planes.
	rm -rf $(filter-out bin/k8s%,$(wildcard bin/*)) dist

##@ Develop

# This CRD embeds the Deployment schema. With field descriptions it is too large for kubectl apply.
# It needs a schema for the pod template's metadata, or the API server would prune that.
LARGE_CRD := pkg.crossplane.io_deploymentruntimeconfigs.yaml

.PHONY: generate
generate: ## Generate code, CRDs, RBAC roles, the Helm chart and the API reference from types, markers and the .proto file.
	$(CONTROLLER_GEN) object:headerFile=hack/boilerplate.go.txt paths=./api/...
	rm -f config/crd/bases/*.yaml
	$(CONTROLLER_GEN) crd paths=./api/... output:crd:artifacts:config=config/crd/bases
	dir=$$(mktemp -d) && $(CONTROLLER_GEN) crd:maxDescLen=0,generateEmbeddedObjectMeta=true paths=./api/pkg/... output:crd:artifacts:config=$$dir && \
		mv $$dir/$(LARGE_CRD) config/crd/bases && rm -r $$dir
	$(CONTROLLER_GEN) rbac:roleName=crosswatch paths='{./cmd/...,./controllers/...,./webhooks/...}' output:rbac:artifacts:config=config/rbac
	hack/generate-function.sh
	$(CRD_REF_DOCS) --config=hack/api-reference/config.yaml --templates-dir=hack/api-reference --renderer=markdown \
		--source-path=api --max-depth=30 --log-level=WARN --output-path=docs/reference/api.md
	@$(MAKE) --no-print-directory generate-chart

.PHONY: manifests
manifests: generate ## Run make generate, which also generates the CRDs and RBAC roles.

.PHONY: generate-chart
generate-chart: ## Generate only the Helm chart's manifests and flags, from config and the operator.
	hack/chart/generate.sh env $(KUSTOMIZE) build
	go run ./hack/chart >charts/crosswatch/generated/flags.yaml

MKDOCS ?= mkdocs

.PHONY: docs
docs: ## Build the documentation site into dist/site with MKDOCS=mkdocs. Fails on a broken link or anchor.
	@command -v $(MKDOCS) >/dev/null || { echo "docs: cannot find $(MKDOCS): run 'pip install -r hack/docs/requirements.txt'," \
		"or install those packages from conda-forge, and add mkdocs to PATH or set MKDOCS" >&2; exit 1; }
	$(MKDOCS) build --strict

# $(call go-fix,FLAGS) runs go fix on each module that has code.
go-fix = for module in . charts/test hack/controlplane hack/tools/thirdparty; do go -C $$module fix $(1) -tags integration,ci,slow,external ./... || exit; done

.PHONY: format
format: ## Format the Go code, and apply the modernizations of go fix.
	$(call go-fix)
	$(GOLANGCI_LINT) fmt

.PHONY: lint
lint: ## Lint the Go code, including nested modules.
	$(GOLANGCI_LINT) run
	for module in charts/test hack/tools/thirdparty; do (cd $$module && $(GOLANGCI_LINT) run -c $(CURDIR)/.golangci.yml); done

.PHONY: verify
verify: generate lint ## Generate, lint and check that make format has no fix to apply, then fail if the working tree is dirty.
	$(call go-fix,-diff)
	@changed=$$(git status --porcelain); \
	if [[ -n $$changed ]]; then \
		git --no-pager diff; echo "$$changed"; \
		echo "verify: the files above are changed or untracked: commit the output of make generate" >&2; exit 1; \
	fi; \
	echo "verify: passed"

##@ Test

# See docs/development/testing.md. RUN=regexp selects tests, and TESTFLAGS are passed to go test.
# A slow test says so with a build tag, or with a label of test/framework/label if it shares a file with others.
# The linter runs vet. Tests on a control plane often wait, so JOBS packages run at once. They read
# manifests through kubectl, which Go's test cache does not notice, so they need -count 1.
# All of test/integration fills two cores, and its requests time out beside the end-to-end tests.
JOBS    ?= 4
COMMON   = -vet=off -timeout 40m -p $(JOBS)
GO_TEST  = KUBEBUILDER_ASSETS=$(ASSETS) go test $(COMMON)
ARGS     = $(if $(RUN),-run '$(value RUN)') $(TESTFLAGS)
UNIT    := ./api/... ./cmd/... ./config/... ./controllers/... ./docs ./examples/... ./hack/... ./internal/... ./webhooks/...
HARNESS := ./test/framework/... ./test/bench/...
CI_TAGS := -tags integration,ci

SCENARIOS := ./test/sim/dependencies ./test/sim/differential ./test/sim/scenarios
ci-integration ci-e2e test-all: export CROSSWATCH_TEST_OPERATOR := $(CURDIR)/bin/crosswatch

# $(call gotestsum,OPTIONS,ARGUMENTS) leaves the results for the report of .ci/run: in TARGET.failed.json
# or TARGET.json, and those of reruns in TARGET.reruns.
RESULT = $(CURDIR)/dist/test/results/$@
gotestsum = KUBEBUILDER_ASSETS=$(ASSETS) GOTESTSUM_JSONFILE=$(RESULT).failed.json $(GOTESTSUM) --format-hide-empty-pkg --hide-summary=skipped \
	$(1) $(COMMON) $(2) $(ARGS) && mv $(RESULT).failed.json $(RESULT).json
# $(call run-tests,PACKAGES,FLAGS) runs tests. run-real-tests also runs a failed test on a real server again.
run-tests      = $(call gotestsum,-- $(1),$(2))
run-real-tests = PACKAGES='$(1)' $(call gotestsum,--rerun-fails=1 --rerun-fails-run-root-test --rerun-fails-abort-on-data-race \
	--rerun-fails-report=$(RESULT).reruns --raw-command -- hack/rerun.sh,-count 1 $(2))

# $(call skip-main,DIRECTORY) skips the tests that make test runs. The other files need their helpers.
skip-main = -skip '^($(shell grep -rl '^//go:build integration' $(1) | xargs sed -n 's/^func \(Test[[:alnum:]]*\).t .*/\1/p' | paste -s -d '|' -))$$'

# RACE=true adds the race detector to the tests that need no server, and includes the long unit tests.
RACE_ENV  = $(if $(RACE),CGO_ENABLED=1)
RACE_FLAG = $(if $(RACE),-race)

.PHONY: test test-unit test-scenarios test-main
test: test-unit test-scenarios test-main ## Run the unit tests, the quick simulated scenarios and the main integration tests.

test-unit: controlplane ## Part of make test: the unit tests.
	$(RACE_ENV) SKIP_LABELS=$(if $(RACE),,long) $(call run-tests,$(UNIT) $(HARNESS),$(RACE_FLAG))

test-scenarios: ## Part of make test: the quick simulated scenarios.
	$(RACE_ENV) SKIP_LABELS=long $(call run-tests,$(SCENARIOS) ./test/sim/scheduling,-count 1 -short $(RACE_FLAG))

test-main: controlplane ## Part of make test: the main integration tests.
	$(call run-real-tests,./test/integration ./test/e2e/operator,-tags integration)

CI_TARGETS := ci-chart ci-engine ci-integration ci-e2e ci-real-scenarios ci-long-scenarios ci-safety ci-scheduling

.PHONY: test-ci $(CI_TARGETS)
test-ci: $(CI_TARGETS) ## Run the tests that .ci/run adds to make test. Needs a C compiler.

ci-chart: controlplane ## Part of make test-ci: the Helm chart.
	cd charts/test && $(call run-tests,./...,-count 1)

ci-engine: controlplane ## Part of make test-ci: the watch engine, with the race detector.
	CGO_ENABLED=1 $(call run-tests,./test/integration/engine,-race -count 1 $(CI_TAGS))

ci-integration: build controlplane ## Part of make test-ci: the other integration tests.
	$(call run-real-tests,./test/integration,$(CI_TAGS) $(call skip-main,test/integration))

# Go starts the packages in this order, and the first two take the longest.
ci-e2e: build controlplane ## Part of make test-ci: the end-to-end tests, the stored formats and the image builder.
	$(call run-real-tests,./test/e2e/install ./test/e2e/plugin ./test/e2e/... ./test/integration/format1 ./test/integration/format2 ./hack/image,$(CI_TAGS) $(call skip-main,test/e2e))

ci-real-scenarios: controlplane ## Part of make test-ci: scenarios on a real server.
	SERVER=real ONLY_LABELS=real $(call run-real-tests,./test/sim/safety ./test/sim/scenarios)

# .ci/run gives these three only the CPU time that the other targets leave.
ci-long-scenarios: ## Part of make test-ci: the long simulated scenarios.
	ONLY_LABELS=long SKIP_LABELS=largest $(call run-tests,$(SCENARIOS),-count 1 -timeout 80m)

ci-safety: ## Part of make test-ci: the safety property.
	$(call run-tests,./test/sim/safety,-count 1 -timeout 80m)

ci-scheduling: ## Part of make test-ci: the long simulations of scheduling.
	SEEDS=1 ONLY_LABELS=long SKIP_LABELS=largest $(call run-tests,./test/sim/scheduling,-count 1 -timeout 80m)

.PHONY: test-all
test-all: build controlplane ci-chart test-integration ## Run all tests that need no outside program.
	$(GO_TEST) -tags integration,ci,slow $(UNIT) $(ARGS)
	$(GO_TEST) -count 1 -timeout 60m -tags integration,ci,slow ./test/e2e/... ./test/sim/... $(HARNESS) $(ARGS)
	SERVER=real ONLY_LABELS=real,real-in-all $(GO_TEST) -count 1 ./test/sim/... $(ARGS)

.PHONY: test-race
test-race: ci-engine ## Run the unit tests, the short simulations and the engine's integration tests with the race detector. Needs a C compiler.
	SEEDS=1 CGO_ENABLED=1 $(GO_TEST) -race -count 1 -short $(filter-out ./docs ./hack/...,$(UNIT)) ./test/sim/... $(ARGS)

.PHONY: test-sim
test-sim: $(if $(filter real,$(SERVER)),controlplane) ## Run only the simulated scenarios, with SEED=1. SERVER=real uses a control plane.
	$(GO_TEST) -count 1 ./test/sim/... $(ARGS)

.PHONY: test-integration
test-integration: controlplane ## Run only the integration and conformance tests.
	$(GO_TEST) -count 1 -tags integration,ci,slow ./test/integration/... $(ARGS)

# promtool reads a plain rule file, which is the spec of the PrometheusRule.
.PHONY: test-alerts
test-alerts: ## Test the alerting rules and the dashboard's tiles. Needs promtool and jq.
	mkdir -p dist
	sed '1,/^spec:/d' config/prometheus/rules.yaml >dist/alerts.yaml
	jq '{groups: [{name: "tiles", rules: [.panels[] | select(.type == "stat") | {record: "tile", labels: {title}, expr: .targets[0].expr}]}]}' \
		config/prometheus/dashboard.json >dist/tiles.json
	promtool test rules config/prometheus/*_test.yaml

.PHONY: conformance
conformance: ## Run the conformance cases on the cluster in kubeconfig CLUSTER= with REGISTRY=.
	@$(if $(CLUSTER),,$(error Set CLUSTER to a kubeconfig. On a local control plane, make test-integration runs the same cases))
	@$(MAKE) --no-print-directory bin/function-scripted
	go run ./test/framework/conformance/cmd/conformance --kubeconfig='$(CLUSTER)' --registry='$(REGISTRY)' --function=$(FUNCTION) --run='$(value RUN)'

# The node's network namespace is offline, so download the modules for the guide's builds first.
.PHONY: test-cluster
test-cluster: ## Run the tutorial, packages, the Helm chart and an upgrade on a QEMU node, or on kubeconfig CLUSTER= with REGISTRY=.
	$(if $(CLUSTER),,hack/node/node.sh check)
	go mod download && $(KUSTOMIZE) version
	go build -ldflags '-s -w' -o bin/packages/ ./examples/packages/cmd/{function,provider}
	CLUSTER='$(abspath $(CLUSTER))' go test -tags external -count 1 -timeout 90m -vet=off -v \
		$(if $(CLUSTER),,-exec '$(CURDIR)/hack/node/node.sh run') $(if $(RUN),-run '$(value RUN)') ./test/e2e/cluster

.PHONY: bin/function-scripted
bin/function-scripted:
	GOOS=linux go build -ldflags '-s -w' -o $@ ./test/framework/conformance/cmd/function-scripted

.PHONY: test-interop
test-interop: require-image build-plugin bin/function-scripted ## Test against real Crossplane from Helm chart CHART=, on kubeconfig CLUSTER= with REGISTRY= and IMG=.
	CLUSTER='$(abspath $(CLUSTER))' go test -tags external -count 1 -timeout 120m -vet=off -v $(if $(RUN),-run '$(value RUN)') ./test/e2e/interop

.PHONY: test-gitops
test-gitops: require-image build-plugin ## Run examples/gitops under real Argo CD with manifests ARGOCD=, on kubeconfig CLUSTER= with IMG=. CHART= starts on Crossplane.
	CLUSTER='$(abspath $(CLUSTER))' ARGOCD='$(abspath $(ARGOCD))' CHART='$(abspath $(CHART))' CROSSWATCH_TEST_TIMEOUT=$(or $(CROSSWATCH_TEST_TIMEOUT),10m) \
		go test -tags external -count 1 -timeout 60m -vet=off -v $(if $(RUN),-run '$(value RUN)') ./test/e2e/gitops

# The name of a soak test has the word Soak. Those of event storms need throughput, so they run without the race detector.
.PHONY: test-soak
test-soak: controlplane ## Run the long tests of event storms, outages and leaks.
	SOAK=true CGO_ENABLED=1 $(GO_TEST) -race -count 1 -tags integration,ci,slow -p 1 -timeout 0 -v -run Soak $$(go list ./test/e2e/... | grep -v /composite$$) ./test/integration/engine
	SOAK=true $(GO_TEST) -count 1 -tags integration,ci,slow -timeout 0 -v -run Soak ./test/e2e/composite

.PHONY: fuzz
fuzz: ## Run each fuzz target for FUZZTIME=60s.
	hack/fuzz.sh $(FUZZTIME)

.PHONY: bench
bench: ## Run the benchmark BENCH=platform. BENCH=list describes them all.
	@ASSETS=$(ASSETS) hack/bench.sh $(BENCH)

##@ Release

# See docs/development/releasing.md. The plugin's platforms are in .goreleaser.yaml.
RELEASE_VERSION    = $(if $(filter v%,$(VERSION)),$(VERSION),v0.0.0-g$(VERSION))
RELEASE_REGISTRY  ?= $(CONFIG_IMG_NAME:%/crosswatch=%)
RELEASE_IMG        = $(RELEASE_REGISTRY)/crosswatch:$(RELEASE_VERSION)
RELEASE_CHARTS     = $(RELEASE_REGISTRY)/charts
RELEASE_PLATFORMS ?= linux/amd64,linux/arm64
RELEASE_URL       ?= https://github.com/crosswatch-io/crosswatch/releases/download/$(RELEASE_VERSION)

.PHONY: release
release: ## Build the images, install.yaml, Helm chart, plugin archives, krew manifest, SBOMs and checksums into dist/release. Publishes nothing.
	@[[ '$(RELEASE_VERSION)' =~ ^v[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?$$ && ! '$(VERSION)' =~ ^[0-9]+\. ]] || \
		{ echo 'release: VERSION=$(VERSION) must have the form v1.2.3 or v1.2.3-rc.1' >&2; exit 1; }
	@hash goreleaser syft || { echo 'release: install the tools in hack/release/tools.yaml' >&2; exit 1; }
	rm -rf dist/release dist/image-*.tar
	$(MAKE) --no-print-directory image build-installer VERSION=$(RELEASE_VERSION) IMG=$(RELEASE_IMG) PLATFORMS=$(RELEASE_PLATFORMS) PUSH=false
	mkdir dist/release
	cp dist/install.yaml dist/image-*.tar dist/release
	hack/chart/package.sh $(RELEASE_VERSION) $(RELEASE_IMG) dist/release
	VERSION=$(RELEASE_VERSION) RELEASE_URL=$(RELEASE_URL) RELEASE_CHARTS=$(RELEASE_CHARTS) \
		goreleaser release --snapshot --clean --timeout=3h $(GORELEASER_FLAGS)
	cp dist/goreleaser/{kubectl-crosswatch_v*,krew/crosswatch.yaml} dist/release
	cd dist/release && for archive in image-* kubectl-*; do \
		SYFT_CHECK_FOR_APP_UPDATE=false syft scan $$archive --source-name=$$archive --source-version=$(RELEASE_VERSION) --output=spdx-json=$$archive.spdx.json; done
	cd dist/release && shasum -a 256 * >checksums.txt
	@echo "release: built $(RELEASE_VERSION) in dist/release"

.PHONY: publish
publish: ## Push the image and chart of make release to RELEASE_REGISTRY=, and sign them and the checksums. Keyless unless COSIGN_FLAGS= names a key.
	hack/release/publish.sh $(RELEASE_VERSION) $(RELEASE_IMG) $(RELEASE_CHARTS) $(COSIGN_FLAGS)

.PHONY: vulncheck
vulncheck: ## Check the operator and the plugin against the Go vulnerability database.
	go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 ./cmd/...

.PHONY: lint-workflows
lint-workflows: ## Lint the GitHub Actions workflows with an installed actionlint.
	actionlint
