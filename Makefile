# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0

SHELL := /usr/bin/env bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help

# Builds, the linter and hack/controlplane use the same settings, so that they share compiled packages.
BUILD_ENV := CGO_ENABLED=0 GOFLAGS='$(strip $(GOFLAGS) -trimpath)'
GO_BUILD  := $(BUILD_ENV) go build

# Tools run from the modules that pin them; Go builds each once and keeps it in its cache.
CONTROLLER_GEN := go tool -modfile=hack/tools/go.mod controller-gen
KUSTOMIZE      := go tool -modfile=$(CURDIR)/hack/tools/go.mod kustomize
CRD_REF_DOCS   := go tool -modfile=hack/tools/go.mod crd-ref-docs
GOTESTSUM      := go tool -modfile=hack/tools/go.mod gotestsum --format pkgname
GOLANGCI_LINT  := $(BUILD_ENV) "$$(go tool -n -modfile=$(CURDIR)/hack/tools/golangci-lint/go.mod golangci-lint)"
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
BENCH    ?= .
SOAK     ?= 20m
IDLE     ?= 5m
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
clean: ## Remove build output, except the control plane binaries.
	rm -rf bin/crosswatch bin/kubectl*-crosswatch bin/demo bin/packages bin/previous bin/bench bin/scale bin/conformance dist

.PHONY: clean-controlplane
clean-controlplane: ## Remove the control plane binaries. Rebuilding them takes minutes.
	@if [[ -d bin/k8s ]]; then chmod -R u+w bin/k8s; fi
	rm -rf bin/k8s

##@ Release

# GoReleaser takes minutes to compile, so an installed binary is preferred.
GORELEASER        ?= $(or $(shell command -v goreleaser),go run github.com/goreleaser/goreleaser/v2@v2.11.2)
RELEASE_VERSION    = $(if $(filter v%,$(VERSION)),$(VERSION),v0.0.0-g$(VERSION))
RELEASE_IMG       ?= $(CONFIG_IMG_NAME):$(RELEASE_VERSION)
RELEASE_PLATFORMS ?= linux/amd64,linux/arm64
RELEASE_URL       ?= https://github.com/crosswatch-io/crosswatch/releases/download/$(RELEASE_VERSION)

.PHONY: release
release: ## Build the images, install.yaml, plugin archives, krew manifest and checksums into dist/release. Publishes nothing.
	@[[ '$(RELEASE_VERSION)' =~ ^v[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?$$ && ! '$(VERSION)' =~ ^[0-9]+\. ]] || \
		{ echo 'release: VERSION=$(VERSION) must have the form v1.2.3 or v1.2.3-rc.1' >&2; exit 1; }
	$(GORELEASER) --version >/dev/null
	rm -rf dist/release dist/image-*.tar
	$(MAKE) --no-print-directory image build-installer VERSION=$(RELEASE_VERSION) IMG=$(RELEASE_IMG) PLATFORMS=$(RELEASE_PLATFORMS) PUSH=false
	mkdir dist/release
	cp dist/install.yaml dist/image-*.tar dist/release
	VERSION=$(RELEASE_VERSION) RELEASE_URL=$(RELEASE_URL) $(GORELEASER) release --snapshot --clean --timeout=3h $(GORELEASER_FLAGS)
	cp dist/goreleaser/{kubectl-crosswatch_v*,krew/crosswatch.yaml,checksums.txt} dist/release
	@echo "release: built $(RELEASE_VERSION) in dist/release; see docs/development/releasing.md to publish it"

##@ Develop

.PHONY: generate
generate: generate-api generate-rbac generate-function generate-docs ## Generate code, manifests and the API reference from types, markers and the .proto.

# This CRD embeds the Deployment schema. With field descriptions it is too large for kubectl apply.
# It needs a schema for the pod template's metadata, or the API server would prune that.
LARGE_CRD := pkg.crossplane.io_deploymentruntimeconfigs.yaml

.PHONY: generate-api
generate-api: ## Generate deep copies and CRDs from the types in api.
	$(CONTROLLER_GEN) object:headerFile=hack/boilerplate.go.txt paths=./api/...
	rm -f config/crd/bases/*.yaml
	$(CONTROLLER_GEN) crd paths=./api/... output:crd:artifacts:config=config/crd/bases
	dir=$$(mktemp -d) && $(CONTROLLER_GEN) crd:maxDescLen=0,generateEmbeddedObjectMeta=true paths=./api/pkg/... output:crd:artifacts:config=$$dir && \
		mv $$dir/$(LARGE_CRD) config/crd/bases && rm -r $$dir

.PHONY: generate-rbac
generate-rbac: ## Generate the operator's RBAC roles from kubebuilder markers.
	$(CONTROLLER_GEN) rbac:roleName=crosswatch paths='{./cmd/...,./controllers/...,./webhooks/...}' output:rbac:artifacts:config=config/rbac

.PHONY: generate-function
generate-function: ## Generate the function protocol's Go code from its .proto file.
	hack/generate-function.sh

.PHONY: generate-docs
generate-docs: ## Generate the API reference, docs/reference/api.md, from the types in api.
	$(CRD_REF_DOCS) --config=hack/api-reference/config.yaml --templates-dir=hack/api-reference --renderer=markdown \
		--source-path=api --max-depth=30 --log-level=WARN --output-path=docs/reference/api.md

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
	for module in hack/image test/alerts test/certmanager; do (cd $$module && $(GOLANGCI_LINT) run -c $(CURDIR)/.golangci.yml); done

.PHONY: verify
verify: generate lint ## Generate and lint, then fail if the working tree is dirty.
	@changed=$$(git status --porcelain); \
	if [[ -n $$changed ]]; then \
		git --no-pager diff; echo "$$changed"; \
		echo "verify: the files above are changed or untracked: commit the output of make generate" >&2; exit 1; \
	fi; \
	echo "verify: passed"

##@ Test

# Each of these packages starts its own control plane and mostly waits, so JOBS of them run at once.
# The slowest are listed first; go test ignores the duplicates.
JOBS        ?= 3
SLOWEST     := ./test/exclusive/safety ./test/exclusive/composite ./test/exclusive/operator
INTEGRATION := $(SLOWEST) ./test/integration/... ./internal/engine ./test/framework/controlplane
E2E         := ./test/e2e/...

# Omitting debug information makes linking faster.
GO_TEST      = $(GOTESTSUM) -- -race -timeout 40m -ldflags='-s -w' -p $(JOBS)
CLUSTER_TEST = KUBEBUILDER_ASSETS=$(ASSETS) $(GO_TEST) -count 1

# One go test command runs both tagged tiers, so that neither waits for the other's slowest package.
.PHONY: test
test: controlplane test-image test-alerts test-unit ## Run the unit, integration and end-to-end tests with the race detector, then the conformance cases.
	$(CLUSTER_TEST) -tags integration,e2e $(SLOWEST) $(E2E) $(INTEGRATION)
	$(MAKE) --no-print-directory conformance CLUSTER=
	@echo "test: passed"

.PHONY: test-unit
test-unit: ## Run the tests that need no control plane.
	$(GO_TEST) ./...

.PHONY: test-integration
test-integration: controlplane ## Test the controllers and webhooks against an API server.
	$(CLUSTER_TEST) -tags integration $(INTEGRATION)

.PHONY: test-e2e
test-e2e: controlplane ## Test installation, failover, outages and restore with the shipped manifests.
	$(CLUSTER_TEST) -tags e2e $(E2E)

.PHONY: conformance
conformance: build controlplane ## Run the conformance suite against the operator, or against the cluster in kubeconfig CLUSTER=.
	$(GO_BUILD) -o bin/conformance ./test/conformance
	KUBEBUILDER_ASSETS=$(ASSETS) bin/conformance --kubeconfig='$(CLUSTER)' --function=$(FUNCTION)

# The commit from which test-cluster upgrades.
PREVIOUS := f46bbbb

bin/previous/$(PREVIOUS):
	dir=$$(mktemp -d) && trap 'rm -rf $$dir' EXIT && git clone -q . $$dir && git -C $$dir checkout -q $(PREVIOUS) && \
		$(MAKE) -C $$dir image build-installer IMG=registry.test/crosswatch:previous && \
		cp -r $$dir/config/samples $$dir/dist && mkdir -p $(@D) && mv $$dir/dist $@

# The node's network namespace is offline, so download the modules for the guide's builds first.
.PHONY: test-cluster
test-cluster: ## Run the getting-started guide, packages and an upgrade on a QEMU node, or on kubeconfig CLUSTER= with REGISTRY=.
	$(if $(CLUSTER),,hack/node/node.sh check)
	$(MAKE) --no-print-directory bin/previous/$(PREVIOUS)
	go mod download && go -C hack/image mod download && $(KUSTOMIZE) version
	$(GO_BUILD) -ldflags '-s -w' -o bin/packages/ ./examples/packages/cmd/{function,provider}
	$(BUILD_ENV) CLUSTER='$(abspath $(CLUSTER))' PREVIOUS_BUILD=bin/previous/$(PREVIOUS) go test -tags cluster -count 1 -timeout 90m -vet=off -v \
		$(if $(CLUSTER),,-exec '$(CURDIR)/hack/node/node.sh run') ./test/cluster

.PHONY: test-image
test-image: ## Check the image's contents and that its build is reproducible.
	cd hack/image && go test -count 1 ./...

.PHONY: test-alerts
test-alerts: ## Evaluate the alerts, and check dashboard and runbook against the metrics.
	cd test/alerts && go test -count 1 ./...

# These tests need throughput, so they run without the race detector.
SOAKS := TestSoak(Storm|Engine|Operator)

.PHONY: test-soak
test-soak: controlplane ## Run each soak test for SOAK=20m and check that they detect an injected ordering bug. SEED reproduces a run.
	KUBEBUILDER_ASSETS=$(ASSETS) go test -tags soak -race -count 1 -p 1 -timeout 30m -skip '$(SOAKS)' ./test/soak/...
	go test -tags soak,brokenordering -count 1 -timeout 5m -v -run IsDetected ./test/soak/engine
	SOAK=$(SOAK) KUBEBUILDER_ASSETS=$(ASSETS) go test -tags integration,e2e -race -count 1 -p 1 -timeout 0 -v -run Soak -skip '$(SOAKS)' ./test/exclusive/composite ./test/e2e/outage ./internal/engine
	SOAK=$(SOAK) KUBEBUILDER_ASSETS=$(ASSETS) go test -tags integration,soak -count 1 -p 1 -timeout 0 -v -run '$(SOAKS)' ./test/exclusive/composite ./test/soak/...

.PHONY: test-stores
test-stores: controlplane ## Run the XR tests with the Projected and OnDemand store modes; make test uses Full.
	for store in Projected OnDemand; do \
		STORE=$$store $(CLUSTER_TEST) -tags integration,e2e ./test/integration/{composite,operator} ./test/e2e/failover || exit 1; \
	done

.PHONY: test-burst
test-burst: controlplane ## Run the scheduler example's burst 20 times, with restarts and other faults (3 minutes).
	KUBEBUILDER_ASSETS=$(ASSETS) go test -tags integration -count 1 -timeout 30m -run TestR2 -v ./test/exclusive/safeguards -burst-rounds 20

.PHONY: fuzz
fuzz: ## Run each fuzz target for FUZZTIME=60s.
	hack/fuzz.sh $(FUZZTIME)

.PHONY: bench
bench: ## Run the benchmarks that match BENCH=., with their allocations.
	go test -run '^$$' -bench '$(BENCH)' -benchmem ./internal/... ./controllers/...

.PHONY: bench-e2e
bench-e2e: build controlplane ## Benchmark the operator against a baseline controller (16 minutes plus two idle periods of IDLE=5m).
	$(GO_BUILD) -o bin/bench ./test/bench
	KUBEBUILDER_ASSETS=$(ASSETS) bin/bench --steady $(IDLE)

.PHONY: bench-claim
bench-claim: build controlplane ## Run only the part of bench-e2e that measures propagation to a claim (one minute).
	$(GO_BUILD) -o bin/bench ./test/bench
	KUBEBUILDER_ASSETS=$(ASSETS) bin/bench --claim

.PHONY: bench-propagation
bench-propagation: build controlplane ## Run only the part of bench-e2e that measures propagation to one XR (one minute).
	$(GO_BUILD) -o bin/bench ./test/bench
	KUBEBUILDER_ASSETS=$(ASSETS) bin/bench --propagation --xrs 100

.PHONY: bench-scale
bench-scale: build controlplane ## Measure large selections, wide XRs and memory (half an hour). See docs/operate/scaling.md for options.
	$(GO_BUILD) -o bin/bench ./test/bench
	KUBEBUILDER_ASSETS=$(ASSETS) bin/bench scale $(WORKLOADS:%=--workloads=%) $(XRS:%=--xrs=%) $(WIDTH:%=--width=%) \
		$(BEFORE:%=--before=%) $(OUT:%=--out=%) $(PROFILES:%=--profiles=%) $(SCALE_FLAGS)

.PHONY: bench-stores
bench-stores: controlplane ## Measure memory per store mode with 2,000 Secrets and 100,000 ConfigMaps (3 minutes).
	MEASURE=1 KUBEBUILDER_ASSETS=$(ASSETS) go test -tags integration -count 1 -timeout 30m -run TestMeasure -v ./internal/engine

.PHONY: bench-deletions
bench-deletions: controlplane ## Measure the deletion webhook's latency with 100,000 tracked XRs (2 minutes).
	MEASURE=1 KUBEBUILDER_ASSETS=$(ASSETS) go test -tags integration -count 1 -timeout 30m -run TestMeasureDeletionLatency -v ./test/exclusive/admission

.PHONY: bench-query
bench-query: controlplane ## Measure dependents among 100,000 tracked XRs, and a diff of 1,000 XRs.
	MEASURE=1 KUBEBUILDER_ASSETS=$(ASSETS) go test -tags e2e -count 1 -timeout 30m -run TestMeasure -v ./test/e2e/plugin

.PHONY: bench-packages
bench-packages: controlplane ## Measure the install time and memory of a provider with 1,000 definitions (3 minutes).
	MEASURE=1 KUBEBUILDER_ASSETS=$(ASSETS) go test -tags integration -count 1 -timeout 30m -run TestMeasureLargeProvider -v ./test/exclusive/pkg

.PHONY: bench-operations
bench-operations: controlplane ## Measure a WatchOperation's latency, and the heap over 10,000 Operations (5 minutes).
	MEASURE=1 KUBEBUILDER_ASSETS=$(ASSETS) go test -tags integration -count 1 -timeout 30m -run TestMeasureOperations -v ./test/exclusive/operation

.PHONY: bench-scheduling
bench-scheduling: controlplane ## Measure a serial burst, and propagation while another namespace floods the operator (1 minute).
	MEASURE=1 KUBEBUILDER_ASSETS=$(ASSETS) go test -tags integration -count 1 -timeout 30m -run TestMeasure -v ./test/exclusive/safeguards

.PHONY: bench-tracker
bench-tracker: ## Benchmark the tracker's memory, event matching, updates and contention (2 minutes).
	go test -run '^$$' -bench . -benchmem -timeout 30m ./internal/dependency

##@ Demo

.PHONY: bin/demo
bin/demo: build build-plugin
	@$(CONTROLPLANE_BUILD) $(DEMO_CONTROLPLANE)
	$(GO_BUILD) -ldflags '-s -w' -o bin/demo ./examples/scheduler/cmd/demo

.PHONY: demo
demo: bin/demo ## Run the scheduler demo on a local control plane until Ctrl-C.
	@KUBEBUILDER_ASSETS=$(ASSETS) bin/demo

.PHONY: demo-check
demo-check: bin/demo ## Run the demo, check its results and measure propagation latency.
	@KUBEBUILDER_ASSETS=$(ASSETS) bin/demo --check

.PHONY: demo-platform
demo-platform: build controlplane ## Install, upgrade, roll back and uninstall a platform from a local registry, and check each step.
	$(GO_BUILD) -ldflags '-s -w' -o bin/packages/ ./examples/packages/cmd/...
	@KUBEBUILDER_ASSETS=$(ASSETS) bin/packages/demo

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

# The operator deletes this policy after the last XRD and provider, unless it is stopped first.
IN_USE_POLICY := validatingadmissionpolicybinding,validatingadmissionpolicy crosswatch-in-use

.PHONY: uninstall
uninstall: ## Delete the CRDs and all their objects. Delete all XRDs, Usages and packages first.
	$(KUSTOMIZE) build config/crd | hack/check-uninstall.sh $(KUBECTL)
	$(KUBECTL) delete --ignore-not-found $(IN_USE_POLICY)
	$(KUSTOMIZE) build config/crd | $(KUBECTL) delete --ignore-not-found -f -

.PHONY: deploy
deploy: require-image build-installer ## Install the CRDs and the operator from CONFIG=config/default with image IMG, and wait up to WAIT=5m.
	$(KUBECTL) apply --server-side -f dist/install.yaml
	WAIT=$(WAIT) hack/wait-deployed.sh $(KUBECTL) <dist/install.yaml

.PHONY: undeploy
undeploy: ## Delete the operator and CRDs in CONFIG=config/default, and all their objects. Delete all XRDs, Usages and packages first.
	$(KUSTOMIZE) build $(CONFIG) | hack/check-uninstall.sh $(KUBECTL)
	$(KUBECTL) delete --ignore-not-found $(IN_USE_POLICY)
	@# An APIService without a server blocks the deletion of all namespaces, even if CONFIG omits it.
	$(KUBECTL) delete apiservice v1alpha1.query.crosswatch.io --ignore-not-found
	$(KUSTOMIZE) build $(CONFIG) | $(KUBECTL) delete --ignore-not-found -f -
	@# Kubernetes can recreate an aggregated ClusterRole that is deleted together with its sources.
	$(KUSTOMIZE) build $(CONFIG) | $(KUBECTL) delete --ignore-not-found -f -
