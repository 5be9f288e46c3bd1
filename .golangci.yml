# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
version: "2"

run:
  timeout: 30m
  build-tags: [integration, e2e, soak, cluster]

linters:
  default: none
  enable:
    - asasalint
    - bidichk
    - bodyclose
    - copyloopvar
    - cyclop
    - depguard
    - dupword
    - durationcheck
    - errcheck
    - errchkjson
    - errname
    - errorlint
    - exhaustive
    - forbidigo
    - funlen
    - gocognit
    - gocritic
    - godox
    - goheader
    - govet
    - ineffassign
    - makezero
    - misspell
    - nakedret
    - nilerr
    - nilnesserr
    - noctx
    - nolintlint
    - perfsprint
    - prealloc
    - predeclared
    - reassign
    - revive
    - staticcheck
    - thelper
    - tparallel
    - unconvert
    - unparam
    - unused
    - usestdlibvars
    - usetesting
    - wastedassign
    - whitespace

  settings:
    cyclop:
      max-complexity: 12
    funlen:
      lines: 70
      statements: 45
      ignore-comments: true
    gocognit:
      min-complexity: 20
    goheader:
      template: |-
        Copyright The Crosswatch Authors
        SPDX-License-Identifier: Apache-2.0
    exhaustive:
      default-signifies-exhaustive: true
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^(debug\.(SetGCPercent|SetMemoryLimit)|runtime\.(SetDefault)?GOMAXPROCS)$
          msg: GOGC, GOMEMLIMIT and GOMAXPROCS are set by the user; read them from runtime/metrics
        - pattern: ^time\.Sleep$
          msg: wait for a condition, or use a clock from k8s.io/utils/clock
    godox:
      keywords: [TODO, FIXME, XXX, HACK]
    govet:
      enable-all: true
      disable: [fieldalignment, shadow]
    nolintlint:
      require-explanation: true
      require-specific: true
    thelper:
      test:
        begin: false # subtest bodies are not helpers
      benchmark:
        begin: false
      tb:
        name: false
    staticcheck:
      checks: [all, -QF*, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022] # revive covers these style checks
    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: context-keys-type
        - name: dot-imports
        - name: error-naming
        - name: error-return
        - name: error-strings
        - name: errorf
        - name: exported
          arguments: [sayRepetitiveInsteadOfStutters]
        - name: increment-decrement
        - name: indent-error-flow
        - name: package-comments
        - name: range
        - name: receiver-naming
        - name: superfluous-else
        - name: time-naming
        - name: unexported-return
        - name: unreachable-code
        - name: unused-parameter
        - name: var-naming
    # Imports point from a layer to the layers below it. A file must satisfy every rule that matches
    # it. Entries are prefixes unless they end in $. A prefix must not cover another entry of its
    # list, because depguard compares an import only with the closest entry in sort order.
    depguard:
      rules:
        # Layer 1: flags and wiring.
        cmd:
          list-mode: strict
          files: ["**/cmd/crosswatch/**", "!$test"]
          allow:
            - $gostd
            - github.com/go-logr/
            - github.com/google/go-containerregistry/
            - github.com/prometheus/
            - go.opentelemetry.io/otel$
            - go.uber.org/zap
            - golang.org/x/
            - google.golang.org/
            - k8s.io/
            - sigs.k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/cmd/crosswatch/
            - github.com/crosswatch-io/crosswatch/controllers/
            - github.com/crosswatch-io/crosswatch/internal/
            - github.com/crosswatch-io/crosswatch/webhooks$
        # The plugin runs on workstations. It links no controller, registry client or API server.
        plugin:
          list-mode: lax
          files: ["**/cmd/kubectl-crosswatch/**", "!$test"]
          deny:
            - pkg: github.com/crosswatch-io/crosswatch/cmd/crosswatch/
              desc: the plugin does not link the operator
            - pkg: github.com/crosswatch-io/crosswatch/controllers/
              desc: the plugin does not link controllers
            - pkg: github.com/crosswatch-io/crosswatch/internal/xpkg
              desc: the plugin does not link the registry client
            - pkg: k8s.io/apiserver/
              desc: the plugin does not link an API server
        # Layer 2: no controller or webhook imports another.
        controllers:
          list-mode: strict
          files: ["**/controllers/**", "**/webhooks/**", "!$test"]
          allow:
            - $gostd
            - github.com/Masterminds/semver/
            - github.com/distribution/reference$
            - github.com/go-logr/
            - github.com/prometheus/
            - golang.org/x/
            - google.golang.org/
            - k8s.io/
            - sigs.k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/
        # Between layers 2 and 3: the controllers run in its sandbox.
        preview:
          list-mode: strict
          files: ["**/internal/query/preview/**", "!$test"]
          allow:
            - $gostd
            - github.com/evanphx/json-patch/v5$
            - golang.org/x/
            - k8s.io/
            - sigs.k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/
        # Layer 3: composer, engine and validation do not import each other.
        composer:
          list-mode: strict
          files: ["**/internal/composer/**", "!$test"]
          allow:
            - $gostd
            - github.com/go-logr/
            - github.com/prometheus/
            - golang.org/x/
            - google.golang.org/
            - k8s.io/
            - sigs.k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/kube/adopt$
            - github.com/crosswatch-io/crosswatch/internal/apierror$
            - github.com/crosswatch-io/crosswatch/internal/kube/apply$
            - github.com/crosswatch-io/crosswatch/internal/dependency$
            - github.com/crosswatch-io/crosswatch/internal/function/runner$
            - github.com/crosswatch-io/crosswatch/internal/history$
            - github.com/crosswatch-io/crosswatch/internal/jsonhash$
            - github.com/crosswatch-io/crosswatch/internal/function/openapi$
            - github.com/crosswatch-io/crosswatch/internal/function/pipeline$
            - github.com/crosswatch-io/crosswatch/internal/composer/render$
            - github.com/crosswatch-io/crosswatch/internal/xr$
        engine:
          list-mode: strict
          files: ["**/internal/engine/**", "!$test"]
          allow:
            - $gostd
            - github.com/go-logr/
            - github.com/prometheus/
            - golang.org/x/
            - google.golang.org/
            - k8s.io/
            - sigs.k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/apierror$
            - github.com/crosswatch-io/crosswatch/internal/engine/breaker$
            - github.com/crosswatch-io/crosswatch/internal/dependency$
            - github.com/crosswatch-io/crosswatch/internal/jsonhash$
            - github.com/crosswatch-io/crosswatch/internal/engine/store$
            - github.com/crosswatch-io/crosswatch/internal/engine/watch$
        query:
          list-mode: strict
          files: ["**/internal/query/**", "!$test"]
          allow:
            - $gostd
            - github.com/go-logr/
            - github.com/prometheus/
            - k8s.io/
            - sigs.k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/dependency$
            - github.com/crosswatch-io/crosswatch/internal/history$
            - github.com/crosswatch-io/crosswatch/internal/shard$
            - github.com/crosswatch-io/crosswatch/internal/engine/store$
        storepolicy:
          list-mode: strict
          files: ["**/internal/engine/storepolicy/**", "!$test"]
          allow:
            - $gostd
            - k8s.io/apimachinery/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/xr/changefilter$
            - github.com/crosswatch-io/crosswatch/internal/engine/store$
            - github.com/crosswatch-io/crosswatch/internal/xr/validation$
        validation:
          list-mode: strict
          files: ["**/internal/xr/validation/**", "!$test"]
          allow:
            - $gostd
            - k8s.io/
            - sigs.k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/apierror$
            - github.com/crosswatch-io/crosswatch/internal/xr/changefilter$
            - github.com/crosswatch-io/crosswatch/internal/xr/xcrd$
        pkgreconcile:
          list-mode: strict
          files: ["**/internal/xpkg/reconcile/**", "!$test"]
          allow:
            - $gostd
            - k8s.io/
            - sigs.k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/event$
            - github.com/crosswatch-io/crosswatch/internal/xpkg$
        offline:
          list-mode: strict
          files: ["**/internal/plugin/offline/**", "!$test"]
          allow:
            - $gostd
            - github.com/google/uuid$
            - google.golang.org/protobuf/
            - k8s.io/api/
            - k8s.io/apiextensions-apiserver/
            - k8s.io/apimachinery/
            - k8s.io/utils/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/dependency$
            - github.com/crosswatch-io/crosswatch/internal/plugin/manifest$
            - github.com/crosswatch-io/crosswatch/internal/function/openapi/document$
            - github.com/crosswatch-io/crosswatch/internal/function/pipeline$
            - github.com/crosswatch-io/crosswatch/internal/composer/render$
            - github.com/crosswatch-io/crosswatch/internal/composer/revision$
            - github.com/crosswatch-io/crosswatch/internal/xr/xcrd$
            - github.com/crosswatch-io/crosswatch/internal/xr$
        operationset:
          list-mode: strict
          files: ["**/internal/ops/set/**", "!$test"]
          allow:
            - $gostd
            - k8s.io/
            - sigs.k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/apierror$
            - github.com/crosswatch-io/crosswatch/internal/event$
        preflight:
          list-mode: strict
          files: ["**/internal/plugin/preflight/**", "!$test"]
          allow:
            - $gostd
            - k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/ops/spec$
            - github.com/crosswatch-io/crosswatch/internal/xpkg/graph$
            - github.com/crosswatch-io/crosswatch/internal/composer/revision$
            - github.com/crosswatch-io/crosswatch/internal/ops/schedule$
            - github.com/crosswatch-io/crosswatch/internal/xr/xcrd$
            - github.com/crosswatch-io/crosswatch/internal/xr$
        # Layer 4: I/O.
        watch:
          list-mode: strict
          files: ["**/internal/engine/watch/**", "!$test"]
          allow:
            - $gostd
            - github.com/go-logr/
            - github.com/prometheus/
            - golang.org/x/
            - google.golang.org/
            - k8s.io/
            - sigs.k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/apierror$
            - github.com/crosswatch-io/crosswatch/internal/dependency$
            - github.com/crosswatch-io/crosswatch/internal/jsonhash$
            - github.com/crosswatch-io/crosswatch/internal/engine/store$
        store:
          list-mode: strict
          files: ["**/internal/engine/store/**", "!$test"]
          allow:
            - $gostd
            - github.com/fxamacker/cbor/
            - github.com/go-logr/
            - github.com/klauspost/compress/s2$
            - github.com/maypok86/otter/
            - github.com/prometheus/
            - golang.org/x/
            - google.golang.org/
            - k8s.io/
            - sigs.k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/apierror$
            - github.com/crosswatch-io/crosswatch/internal/xr/changefilter$
            - github.com/crosswatch-io/crosswatch/internal/jsonhash$
            - github.com/crosswatch-io/crosswatch/internal/xr$
        function:
          list-mode: strict
          files: ["**/internal/function/**", "**/internal/function/inspect/**", "!$test"]
          allow:
            - $gostd
            - github.com/go-logr/
            - github.com/klauspost/compress/s2$
            - github.com/maypok86/otter/
            - github.com/prometheus/
            - golang.org/x/
            - google.golang.org/
            - k8s.io/
            - sigs.k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/apierror$
            - github.com/crosswatch-io/crosswatch/internal/dependency$
            - github.com/crosswatch-io/crosswatch/internal/function$
            - github.com/crosswatch-io/crosswatch/internal/history$
            - github.com/crosswatch-io/crosswatch/internal/jsonhash$
            - github.com/crosswatch-io/crosswatch/internal/function/pipeline$
            - github.com/crosswatch-io/crosswatch/internal/engine/store$
            - github.com/crosswatch-io/crosswatch/internal/xr$
        clients:
          list-mode: strict
          files: ["**/internal/kube/adopt/**", "**/internal/kube/apply/**", "**/internal/composer/deletion/**", "**/internal/function/openapi/**", "**/internal/kube/protection/**", "!$test"]
          allow:
            - $gostd
            - github.com/go-logr/
            - github.com/maypok86/otter/
            - github.com/prometheus/
            - golang.org/x/
            - google.golang.org/
            - k8s.io/
            - sigs.k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/apierror$
            - github.com/crosswatch-io/crosswatch/internal/dependency$
            - github.com/crosswatch-io/crosswatch/internal/history$
            - github.com/crosswatch-io/crosswatch/internal/jsonhash$
            - github.com/crosswatch-io/crosswatch/internal/function/openapi/document$
            - github.com/crosswatch-io/crosswatch/internal/function/pipeline$
            - github.com/crosswatch-io/crosswatch/internal/xr$
        telemetry:
          list-mode: strict
          files: ["**/internal/history/**", "**/internal/history/tracing/**", "!$test"]
          allow:
            - $gostd
            - github.com/prometheus/
            - go.opentelemetry.io/
            - google.golang.org/grpc$
            - k8s.io/apimachinery/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/event$
        xpkg:
          list-mode: strict
          files: ["**/internal/xpkg/**", "!$test"]
          allow:
            - $gostd
            - github.com/distribution/reference$
            - github.com/google/go-containerregistry/
            - github.com/klauspost/compress/zstd$
            - github.com/prometheus/
            - github.com/sigstore/
            - github.com/theupdateframework/go-tuf/
            - go.yaml.in/yaml/v3$
            - golang.org/x/
            - google.golang.org/
            - k8s.io/
            - sigs.k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/xpkg$
        pkglock:
          list-mode: strict
          files: ["**/internal/xpkg/lock/**", "!$test"]
          allow:
            - $gostd
            - k8s.io/
            - sigs.k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/xpkg/graph$
        # Layer 5: no Kubernetes client, gRPC or metrics.
        logic:
          list-mode: strict
          files:
            - "**/internal/function/pipeline/**"
            - "**/internal/xpkg/graph/**"
            - "**/internal/composer/render/**"
            - "**/internal/composer/revision/**"
            - "**/internal/ops/schedule/**"
            - "**/internal/xr/xcrd/**"
            - "!$test"
          allow:
            - $gostd
            - github.com/Masterminds/semver/
            - github.com/robfig/cron/v3$
            - google.golang.org/protobuf/
            - k8s.io/api/
            - k8s.io/apiextensions-apiserver/pkg/apis/
            - k8s.io/apimachinery/
            - k8s.io/utils/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/apierror$
            - github.com/crosswatch-io/crosswatch/internal/dependency$
            - github.com/crosswatch-io/crosswatch/internal/jsonhash$
            - github.com/crosswatch-io/crosswatch/internal/function/pipeline$
            - github.com/crosswatch-io/crosswatch/internal/xr$
        # Layer 6. A new package under internal/ belongs here until it is assigned a layer.
        base:
          list-mode: strict
          files:
            - "**/internal/**"
            - "!**/internal/composer/**"
            - "!**/internal/engine/**"
            - "!**/internal/query/**"
            - "!**/internal/xr/validation/**"
            - "!**/internal/engine/watch/**"
            - "!**/internal/engine/store/**"
            - "!**/internal/engine/storepolicy/**"
            - "!**/internal/function/**"
            - "!**/internal/history/**"
            - "!**/internal/history/tracing/**"
            - "!**/internal/function/inspect/**"
            - "!**/internal/kube/adopt/**"
            - "!**/internal/kube/apply/**"
            - "!**/internal/composer/deletion/**"
            - "!**/internal/plugin/offline/**"
            - "!**/internal/function/openapi/**"
            - "!**/internal/query/preview/**"
            - "!**/internal/kube/protection/**"
            - "!**/internal/plugin/preflight/**"
            - "!**/internal/function/pipeline/**"
            - "!**/internal/xpkg/graph/**"
            - "!**/internal/xpkg/lock/**"
            - "!**/internal/xpkg/reconcile/**"
            - "!**/internal/composer/render/**"
            - "!**/internal/composer/revision/**"
            - "!**/internal/ops/set/**"
            - "!**/internal/ops/schedule/**"
            - "!**/internal/xr/xcrd/**"
            - "!**/internal/xpkg/**"
            - "!$test"
          allow:
            - $gostd
            - k8s.io/api/
            - k8s.io/apiextensions-apiserver/pkg/apis/
            - k8s.io/apimachinery/
            - k8s.io/client-go/util/cert$
            - k8s.io/client-go/util/jsonpath$
            - k8s.io/client-go/util/keyutil$
            - k8s.io/utils/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/jsonhash$
        # The tracker is plain data: no client, no goroutine, no clock, no log.
        dependency:
          list-mode: strict
          files: ["**/internal/dependency/**", "!$test"]
          allow:
            - $gostd
            - k8s.io/apimachinery/pkg/apis/meta/v1$
            - k8s.io/apimachinery/pkg/labels$
            - k8s.io/apimachinery/pkg/runtime/schema$
            - k8s.io/apimachinery/pkg/types$
            - github.com/crosswatch-io/crosswatch/api
          deny:
            - pkg: log
              desc: the tracker does not log
            - pkg: net
              desc: the tracker has no client
            - pkg: time
              desc: the tracker has no clock
        # The breaker receives the time as an argument: no client, goroutine, clock or logger.
        breaker:
          list-mode: strict
          files: ["**/internal/engine/breaker/**", "!$test"]
          allow:
            - $gostd
            - k8s.io/apimachinery/pkg/runtime/schema$
            - k8s.io/apimachinery/pkg/types$
          deny:
            - pkg: log
              desc: a breaker does not log
            - pkg: net
              desc: a breaker has no client
            - pkg: sync
              desc: the caller synchronizes access to a breaker
        api:
          list-mode: strict
          files: ["**/api/**", "!$test", "!**/api/fn/**"]
          allow:
            - $gostd
            - k8s.io/api/
            - k8s.io/apiextensions-apiserver/pkg/apis
            - k8s.io/apimachinery
            - sigs.k8s.io/controller-runtime/pkg/scheme
            - github.com/crosswatch-io/crosswatch/api
        api-fn:
          list-mode: strict
          files: ["**/api/fn/**", "!$test"]
          allow:
            - $gostd
            - google.golang.org/
        # The framework runs the operator through its entry point and imports no test suite.
        test-framework:
          list-mode: strict
          files: ["**/test/framework/**", "!$test"]
          allow:
            - $gostd
            - github.com/evanphx/json-patch/v5$
            - github.com/go-logr/
            - github.com/google/
            - github.com/prometheus/
            - go.opentelemetry.io/
            - golang.org/x/
            - google.golang.org/
            - k8s.io/
            - sigs.k8s.io/
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/cmd/crosswatch/app$
            - github.com/crosswatch-io/crosswatch/internal/xr$
            - github.com/crosswatch-io/crosswatch/test/framework

  exclusions:
    generated: strict
    presets: [std-error-handling]
    rules:
      - path: _test\.go$|^test/
        linters: [cyclop, errchkjson, funlen, gocognit, noctx, prealloc, unparam]
      - path: _test\.go$
        linters: [revive]
        text: exported|package-comments

issues:
  max-issues-per-linter: 0
  max-same-issues: 0

formatters:
  enable: [gofmt, goimports]
  settings:
    goimports:
      local-prefixes: [github.com/crosswatch-io/crosswatch]
  exclusions:
    generated: strict
