# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0

SHELL := /usr/bin/env bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help

# The binaries, the tests, the tools, the linter and hack/controlplane all use BUILD_ENV, so only the
# race detector compiles the dependencies again. -trimpath lets all checkouts share the build cache.
export GOFLAGS := $(sort $(GOFLAGS) $(shell go env GOFLAGS) -trimpath -gcflags=all=-dwarf=false)
BUILD_ENV := CGO_ENABLED=0
GO_BUILD  := $(BUILD_ENV) go build

# Tools run from the modules that pin them; Go builds each once and keeps it in its cache.
CONTROLLER_GEN := $(BUILD_ENV) go tool -modfile=hack/tools/go.mod controller-gen
KUSTOMIZE      := $(BUILD_ENV) go tool -modfile=$(CURDIR)/hack/tools/go.mod kustomize
CRD_REF_DOCS   := $(BUILD_ENV) go tool -modfile=hack/tools/go.mod crd-ref-docs
GOTESTSUM      := "$$($(BUILD_ENV) go tool -n -modfile=$(CURDIR)/hack/tools/go.mod gotestsum)"
GOLANGCI_LINT  := $(BUILD_ENV) "$$($(BUILD_ENV) go tool -n -modfile=$(CURDIR)/hack/tools/golangci-lint/go.mod golangci-lint)"
KUBECTL        ?= kubectl

# The directory of etcd, kube-apiserver and kubectl, for test/framework/controlplane.
ASSETS := $(abspath $(or $(KUBEBUILDER_ASSETS),bin/k8s))
CONTROLPLANE_BUILD := hack/controlplane/build.sh
DEMO_CONTROLPLANE  := etcd kube-apiserver kubectl
TEST_CONTROLPLANE  := $(DEMO_CONTROLPLANE) kube-controller-manager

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

##@ Build

.PHONY: build
build: ## Build the operator: bin/crosswatch.
	$(GO_BUILD) -ldflags '$(LDFLAGS)' -o bin/crosswatch ./cmd/crosswatch

.PHONY: build-plugin
build-plugin: ## Build the kubectl plugin and its completion helper: bin/kubectl-crosswatch.
	$(GO_BUILD) -ldflags '-s -w $(LDFLAGS)' -o bin/kubectl-crosswatch ./cmd/kubectl-crosswatch
	ln -sf kubectl-crosswatch bin/kubectl_complete-crosswatch

.PHONY: image
image: ## Build image IMG into dist/image without a container engine (PLATFORMS=linux/amd64,linux/arm64; defaults to the host's). PUSH=true pushes it.
	go -C hack/image run . --source=$(CURDIR) --output=$(CURDIR)/dist --tag=$(IMG) --platforms=$(PLATFORMS) $(PUSH:%=--push=%) \
		--ldflags='$(LDFLAGS)' --revision=$$(git rev-parse HEAD) --created=$$(git log -1 --format=%ct)

.PHONY: build-installer
build-installer: ## Render CONFIG=config/default with image IMG into dist/install.yaml.
	mkdir -p dist/installer
	printf 'resources: [../../%s]\n' '$(CONFIG)' >dist/installer/kustomization.yaml
	cd dist/installer && $(KUSTOMIZE) edit set image $(CONFIG_IMG_NAME)=$(IMG)
	$(KUSTOMIZE) build dist/installer >dist/install.yaml

.PHONY: controlplane
controlplane: ## Install etcd, kube-apiserver, kubectl and kube-controller-manager into bin/k8s (CONTROLPLANE=build|download).
	@$(CONTROLPLANE_BUILD) $(TEST_CONTROLPLANE)

.PHONY: clean
clean: ## Remove build output, except the control plane in bin/k8s, which takes minutes to rebuild.
	rm -rf $(filter-out bin/k8s,$(wildcard bin/*)) dist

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
	$(BUILD_ENV) go run golang.org/x/vuln/cmd/govulncheck@v1.10.0 ./cmd/...

.PHONY: lint-workflows
lint-workflows: ## Lint the GitHub Actions workflows with an installed actionlint.
	actionlint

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
	$(BUILD_ENV) hack/generate-function.sh
	$(CRD_REF_DOCS) --config=hack/api-reference/config.yaml --templates-dir=hack/api-reference --renderer=markdown \
		--source-path=api --max-depth=30 --log-level=WARN --output-path=docs/reference/api.md
	@$(MAKE) --no-print-directory generate-chart

.PHONY: generate-chart
generate-chart: ## Generate only the Helm chart's manifests and flags, from config and the operator.
	hack/chart/generate.sh env $(KUSTOMIZE) build
	$(BUILD_ENV) go run ./hack/chart >charts/crosswatch/generated/flags.yaml

MKDOCS ?= mkdocs

.PHONY: docs
docs: ## Build the documentation site into dist/site with MKDOCS=mkdocs. Fails on a broken link or anchor.
	@command -v $(MKDOCS) >/dev/null || { echo "docs: cannot find $(MKDOCS): run 'pip install -r hack/docs/requirements.txt'," \
		"or install those packages from conda-forge, and add mkdocs to PATH or set MKDOCS" >&2; exit 1; }
	$(MKDOCS) build --strict

.PHONY: format
format: ## Format the Go code.
	$(GOLANGCI_LINT) fmt

.PHONY: lint
lint: ## Lint the Go code, including nested modules.
	$(GOLANGCI_LINT) run
	for module in hack/image config/argocd/test charts/test hack/tools/thirdparty; do (cd $$module && $(GOLANGCI_LINT) run -c $(CURDIR)/.golangci.yml); done

.PHONY: verify
verify: generate lint ## Generate and lint, then fail if the working tree is dirty.
	@changed=$$(git status --porcelain); \
	if [[ -n $$changed ]]; then \
		git --no-pager diff; echo "$$changed"; \
		echo "verify: the files above are changed or untracked: commit the output of make generate" >&2; exit 1; \
	fi; \
	echo "verify: passed"

##@ Test

# See docs/development/testing.md. RUN=regexp selects tests, and TESTFLAGS are passed to go test.
# RACE=true uses the race detector for every package, and RACE=ci for those with the most concurrency.
RACE       ?= false
RACED_false =
RACED_true  = %
RACED_ci    = $(CONCURRENT) ./test/integration ./test/exclusive/engine
RACED       = $(if $(filter false true ci,$(RACE)),$(RACED_$(RACE)),$(error RACE=$(RACE) must be false, true or ci))
# By default, the race detector sleeps for a second before each binary exits.
RACE_ENV   := CGO_ENABLED=1 GORACE=atexit_sleep_ms=0

# $(call packages,arguments of go list) lists the packages that have tests, as relative paths.
packages = $(patsubst github.com/crosswatch-io/crosswatch/%,./%,$(or \
	$(shell $(BUILD_ENV) go list -e -find -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' $(1)),$(error go list $(1) found no tests)))

# $(call go-test,packages,flags,environment,-race or nothing) does nothing without packages. The
# linter runs vet, and omitting debug information makes linking faster.
go-test = $(if $(1),$(3) KUBEBUILDER_ASSETS=$(ASSETS) $(GOTESTSUM) --format pkgname --jsonfile dist/test/$@$(4).json -- \
	$(4) -vet=off -ldflags='-s -w' -timeout 40m -p $(JOBS) $(if $(RUN),-run '$(value RUN)') $(TESTFLAGS) $(2) $(1))

# $(call run-tests,packages,flags,environment) tests each package once, with or without the race detector.
define run-tests
@rm -f dist/test/$@.json dist/test/$@-race.json
@$(call go-test,$(filter $(RACED),$(1)),$(2),$(3) $(RACE_ENV),-race)
@$(call go-test,$(filter-out $(RACED),$(1)),$(2),$(3) $(BUILD_ENV),)
endef

UNCACHED   = $(if $(findstring -count,$(TESTFLAGS)),,-count 1)
SLOW_TAGS := -tags exclusive,e2e,sim

# A package is concurrent if it starts a goroutine or imports a sync package.
UNTAGGED   = $(call packages,./...)
CONCURRENT = $(patsubst %/,%,$(dir $(shell grep -lE '"sync|/sync/|^[[:space:]]*go ' $(UNTAGGED:%=%/*.go))))
TOOLING    = $(filter-out ./docs,$(filter ./examples/% ./hack ./hack/% ./test/%,$(UNTAGGED)))
UNIT       = $(filter-out $(TOOLING),$(UNTAGGED))

# Each package of the slower tiers has its own control plane, and JOBS of them run at once. The
# slowest start first; go test ignores the duplicates. They share the operator binary. The properties in
# test/sim run here too, for admission, packages and the defaults of built-in kinds.
JOBS      ?= 3
SLOWEST   := ./test/e2e/install ./test/e2e/sharding ./test/e2e/plugin ./test/sim/safety ./test/exclusive/composite \
	./test/exclusive/operator ./test/e2e/outage ./test/e2e/restore
EXCLUSIVE  = $(call packages,$(SLOW_TAGS) ./test/exclusive/... ./test/sim/... ./test/framework/controlplane)
E2E        = $(call packages,$(SLOW_TAGS) ./test/e2e/...)
test-all test-e2e: export CROSSWATCH_TEST_OPERATOR := $(CURDIR)/bin/crosswatch

.PHONY: test
test: test-unit test-sim test-integration ## Run the unit, simulation and integration tiers. RACE=true enables the race detector in any tier.

# One go test command runs both tiers, so that neither waits for the other's slowest package.
.PHONY: test-all
test-all: test test-tooling build controlplane ## Run make test, make test-tooling, and the exclusive and end-to-end tiers.
	$(call run-tests,$(SLOWEST) $(EXCLUSIVE) $(E2E),$(UNCACHED) $(SLOW_TAGS),SERVER=real)

.PHONY: test-tooling
test-tooling: ## Test the test harness, examples, hack, the image, the Helm chart and the Argo CD health script.
	$(call run-tests,$(TOOLING))
	$(BUILD_ENV) go -C charts/test test -vet=off -count 1 ./...
	$(BUILD_ENV) go -C hack/image test -vet=off ./...
	$(BUILD_ENV) go -C config/argocd/test test -vet=off -count 1 ./...

# promtool reads a plain rule file, which is the spec of the PrometheusRule.
.PHONY: test-alerts
test-alerts: ## Test the alerting rules with an installed promtool.
	mkdir -p dist
	sed '1,/^spec:/d' config/prometheus/rules.yaml >dist/alerts.yaml
	promtool test rules config/prometheus/rules_test.yaml

.PHONY: test-unit
test-unit: ## Run the tests of the operator, the plugin and the documentation that need no control plane.
	$(call run-tests,$(UNIT))

# Simulations are bound by the CPU, so only RACE=true uses the race detector for them.
test-sim: RACED_ci =
.PHONY: test-sim
test-sim: $(if $(filter real,$(SERVER)),controlplane) ## Run the scenarios in simulated time, with SEED=1. DURATION=30m tries further seeds. SERVER=real uses a control plane.
ifdef DURATION
	@hack/simulate.sh $(DURATION) $(MAKE) --no-print-directory test-sim DURATION=
else
	$(call run-tests,./test/integration $(call packages,-tags sim ./test/sim/...),$(UNCACHED) -tags sim)
endif

.PHONY: test-integration
test-integration: controlplane ## Run the tests that share one operator with the shipped defaults. RUN=regexp selects tests in any tier.
	$(call run-tests,./test/integration,$(UNCACHED) -tags integration)

.PHONY: test-exclusive
test-exclusive: controlplane ## Run the tests that need their own operator or options.
	$(call run-tests,$(EXCLUSIVE),$(UNCACHED) $(SLOW_TAGS),SERVER=real)

.PHONY: test-e2e
test-e2e: build controlplane ## Test installation, restore, outages, failover, sharding and the plugin.
	$(call run-tests,$(E2E),$(UNCACHED) $(SLOW_TAGS))

.PHONY: slowest-tests
slowest-tests: ## List the 20 slowest tests of the latest run of each tier.
	@cat dist/test/*.json | $(GOTESTSUM) tool slowest --num 20

.PHONY: conformance
conformance: ## Run the conformance cases on the cluster in kubeconfig CLUSTER= with REGISTRY=, or else on a local control plane.
ifdef CLUSTER
	@$(MAKE) --no-print-directory bin/function-scripted
	$(BUILD_ENV) go run ./test/framework/conformance/cmd/conformance --kubeconfig='$(CLUSTER)' --registry='$(REGISTRY)' --function=$(FUNCTION) --run='$(value RUN)'
else
	@$(MAKE) --no-print-directory test-integration RUN='TestConformance/$(value RUN)'
endif

# The node's network namespace is offline, so download the modules for the guide's builds first.
.PHONY: test-cluster
test-cluster: ## Run the getting-started guide, packages, the Helm chart and an upgrade on a QEMU node, or on kubeconfig CLUSTER= with REGISTRY=.
	$(if $(CLUSTER),,hack/node/node.sh check)
	go mod download && go -C hack/image mod download && $(KUSTOMIZE) version
	$(GO_BUILD) -ldflags '-s -w' -o bin/packages/ ./examples/packages/cmd/{function,provider}
	$(BUILD_ENV) CLUSTER='$(abspath $(CLUSTER))' go test -tags external -count 1 -timeout 90m -vet=off -v \
		$(if $(CLUSTER),,-exec '$(CURDIR)/hack/node/node.sh run') $(if $(RUN),-run '$(value RUN)') ./test/e2e/cluster

.PHONY: bin/function-scripted
bin/function-scripted:
	GOOS=linux $(GO_BUILD) -ldflags '-s -w' -o $@ ./test/framework/conformance/cmd/function-scripted

.PHONY: test-interop
test-interop: require-image build-plugin bin/function-scripted ## Test against real Crossplane from Helm chart CHART=, on kubeconfig CLUSTER= with REGISTRY= and IMG=.
	$(BUILD_ENV) CLUSTER='$(abspath $(CLUSTER))' go test -tags external -count 1 -timeout 120m -vet=off -v $(if $(RUN),-run '$(value RUN)') ./test/e2e/interop

.PHONY: test-gitops
test-gitops: require-image build-plugin ## Run examples/gitops under real Argo CD with manifests ARGOCD=, on kubeconfig CLUSTER= with IMG=. CHART= starts on Crossplane.
	$(BUILD_ENV) CLUSTER='$(abspath $(CLUSTER))' ARGOCD='$(abspath $(ARGOCD))' CHART='$(abspath $(CHART))' CROSSWATCH_TEST_TIMEOUT=$(or $(CROSSWATCH_TEST_TIMEOUT),10m) \
		go test -tags external -count 1 -timeout 60m -vet=off -ldflags='-s -w' -v $(if $(RUN),-run '$(value RUN)') ./test/e2e/gitops

# TestSoakStorm needs throughput, so it runs without the race detector.
.PHONY: test-soak
test-soak: controlplane ## Run the long tests of event storms, crashes, outages and leaks.
	SOAK=true KUBEBUILDER_ASSETS=$(ASSETS) $(RACE_ENV) go test -tags exclusive,e2e -race -count 1 -p 1 -timeout 0 -v -run Soak -skip TestSoakStorm ./test/exclusive/composite ./test/e2e/outage ./test/exclusive/engine
	SOAK=true KUBEBUILDER_ASSETS=$(ASSETS) $(BUILD_ENV) go test -tags exclusive -count 1 -p 1 -timeout 0 -v -run TestSoakStorm ./test/exclusive/composite

.PHONY: fuzz
fuzz: ## Run each fuzz target for FUZZTIME=60s.
	hack/fuzz.sh $(FUZZTIME)

.PHONY: bench
bench: ## Run the benchmark BENCH=platform. BENCH=list describes them all.
	@$(BUILD_ENV) KUBEBUILDER_ASSETS=$(ASSETS) hack/bench.sh $(BENCH)

##@ Demo

# The demo runs the operator in its own process. One go build compiles and links in parallel.
DEMO_BUILD = $(GO_BUILD) -ldflags '-s -w $(LDFLAGS)' -o bin/ ./examples/demo ./cmd/kubectl-crosswatch ./examples/packages/cmd/function

.PHONY: bin/demo
bin/demo:
	@$(CONTROLPLANE_BUILD) $(DEMO_CONTROLPLANE)
	$(DEMO_BUILD)

.PHONY: bin/provider
bin/provider: controlplane
	$(DEMO_BUILD) ./examples/packages/cmd/provider

.PHONY: demo
demo: bin/demo ## Run the scheduler demo on a local control plane until Ctrl-C.
	@KUBEBUILDER_ASSETS=$(ASSETS) bin/demo

.PHONY: demo-check
demo-check: bin/demo ## Run the demo, check its results and measure propagation latency.
	@KUBEBUILDER_ASSETS=$(ASSETS) bin/demo --rounds=20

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
