# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
version: "2"

run:
  timeout: 30m
  build-tags: [integration, ci, slow, external]

linters:
  default: none
  enable:
    - asasalint
    - bidichk
    - bodyclose
    - copyloopvar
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
    funlen:
      lines: 100
      statements: 70
      ignore-comments: true
    gocognit:
      min-complexity: 30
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
        - pattern: ^(time\.(Now|Since|Until|After|NewTimer)|v1\.Now(Micro)?)$
          msg: the time is an input of the plan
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
    # A file must satisfy every rule that matches it. Entries are prefixes unless they end in $. A
    # prefix must not cover another entry of its list, because depguard compares an import only with
    # the closest entry in sort order.
    depguard:
      rules:
        # Each of these rules lists the folders of internal/ that may import one folder or package.
        # Packages without a rule, such as kube/apierror, are shared. The rule "plugin" lists what the plugin may import.
        leader:
          files: ["**/internal/**", "!**/internal/plugin/**", "!$test"]
          deny: [{pkg: github.com/crosswatch-io/crosswatch/internal/kube/leader, desc: only the command elects a leader}]
        query:
          files: ["**/internal/**", "!**/internal/plugin/**", "!**/internal/query/**", "!$test"]
          deny: [{pkg: github.com/crosswatch-io/crosswatch/internal/query, desc: query is above this folder}]
        preview:
          files: ["**/internal/**", "!**/internal/plugin/**", "**/controllers/composite/**", "!**/internal/preview/**", "!$test"]
          deny: [{pkg: github.com/crosswatch-io/crosswatch/internal/preview, desc: no reconcile of an XR depends on a preview}]
        selectioncache:
          files: ["**/internal/**", "!**/internal/plugin/**", "!$test"]
          deny: [{pkg: github.com/crosswatch-io/crosswatch/internal/engine/selectioncache, desc: only controllers join informers and functions}]
        rollout:
          files: ["**/internal/**", "!**/internal/plugin/**", "!**/internal/{preview,rollout,composer/selection}/**", "!$test"]
          deny: [{pkg: github.com/crosswatch-io/crosswatch/internal/rollout, desc: rollout is above this folder}]
        composer:
          files: ["**/internal/**", "!**/internal/plugin/**", "!**/internal/{query,preview,composer}/**", "!$test"]
          deny: [{pkg: github.com/crosswatch-io/crosswatch/internal/composer, desc: composer is above this folder}]
        function:
          files: ["**/internal/**", "!**/internal/plugin/**", "!**/internal/{query,preview,engine/selectioncache,composer,function}/**", "!$test"]
          deny: [{pkg: github.com/crosswatch-io/crosswatch/internal/function, desc: function is above this folder}]
        engine:
          files: ["**/internal/**", "!**/internal/plugin/**", "!**/internal/{query,preview,engine}/**", "!$test"]
          deny: [{pkg: github.com/crosswatch-io/crosswatch/internal/engine, desc: this folder does not depend on watches}]
        xpkg:
          files: ["**/internal/**", "!**/internal/plugin/**", "!**/internal/xpkg/**", "!$test"]
          deny: [{pkg: github.com/crosswatch-io/crosswatch/internal/xpkg, desc: this folder does not depend on packages}]
        ops:
          files: ["**/internal/**", "!**/internal/plugin/**", "!**/internal/ops/**", "!$test"]
          deny: [{pkg: github.com/crosswatch-io/crosswatch/internal/ops, desc: this folder does not depend on Operations}]
        kube:
          files: ["**/internal/**", "!**/internal/plugin/**", "!**/internal/{query,preview,composer,engine,xpkg,ops,kube}/**", "!$test"]
          deny:
            - {pkg: github.com/crosswatch-io/crosswatch/internal/kube/adopt, desc: this folder does not write objects}
            - {pkg: github.com/crosswatch-io/crosswatch/internal/kube/apply, desc: this folder does not write objects}
            - {pkg: github.com/crosswatch-io/crosswatch/internal/kube/patch, desc: this folder does not write objects}
        history:
          files: ["**/internal/**", "!**/internal/plugin/**", "!**/internal/{query,composer,function,kube/apply,history}/**", "!$test"]
          deny: [{pkg: github.com/crosswatch-io/crosswatch/internal/history, desc: this folder records no history}]
        xr:
          files: ["**/internal/**", "!**/internal/plugin/**", "!**/internal/{query,preview,rollout,composer,protection,function,engine,kube,xr}/**", "!$test"]
          deny: [{pkg: github.com/crosswatch-io/crosswatch/internal/xr, desc: xr is above this folder}]
        # Only the command imports controllers and webhooks, so no controller imports another.
        libraries:
          files: ["**/{internal,controllers,webhooks}/**", "!**/internal/plugin/standalone/**", "!$test"]
          deny:
            - {pkg: github.com/crosswatch-io/crosswatch/cmd/, desc: a library does not import a command}
            - {pkg: github.com/crosswatch-io/crosswatch/controllers/, desc: move the shared code to internal/}
            - {pkg: github.com/crosswatch-io/crosswatch/webhooks, desc: move the shared code to internal/}
            - {pkg: github.com/crosswatch-io/crosswatch/test/, desc: only tests import test code}
        # Only the driver, in package composer, calls a stage.
        stages:
          files: ["**/internal/composer/*/*.go", "!$test"]
          deny:
            - {pkg: github.com/crosswatch-io/crosswatch/internal/composer$, desc: a stage does not call the driver}
            - {pkg: github.com/crosswatch-io/crosswatch/internal/composer/selection$, desc: stages exchange only the values of package model}
            - {pkg: github.com/crosswatch-io/crosswatch/internal/composer/observe$, desc: stages exchange only the values of package model}
            - {pkg: github.com/crosswatch-io/crosswatch/internal/composer/run$, desc: stages exchange only the values of package model}
            - {pkg: github.com/crosswatch-io/crosswatch/internal/composer/plan$, desc: stages exchange only the values of package model}
            - {pkg: github.com/crosswatch-io/crosswatch/internal/composer/execute$, desc: stages exchange only the values of package model}
            - {pkg: github.com/crosswatch-io/crosswatch/internal/composer/report$, desc: stages exchange only the values of package model}
        model:
          files: ["**/internal/composer/model/**"]
          deny: [{pkg: github.com/crosswatch-io/crosswatch/internal/composer, desc: model imports no stage or helper}]
        reconciler:
          files: ["**/controllers/composite/**", "**/internal/composer/**", "!$test"]
          deny: [{pkg: github.com/crosswatch-io/crosswatch/internal/kube/shard, desc: the path of an XR knows nothing of shards}]
        operator:
          files: ["**/{internal,controllers,webhooks,cmd/crosswatch}/**", "!**/internal/plugin/**", "!$test"]
          deny:
            - {pkg: github.com/crosswatch-io/crosswatch/internal/plugin, desc: the operator does not link the plugin}
            - {pkg: github.com/crosswatch-io/crosswatch/test/, desc: only tests import test code}
        # Neither the operator nor the plugin imports test code, so neither links Sprig.
        sprig:
          files: [$all, "!**/test/framework/functions/templates/**"]
          deny: [{pkg: github.com/Masterminds/sprig, desc: only the template stand-in uses Sprig}]
        # The plugin runs on workstations. It links no registry client or API server, and only standalone
        # links controllers.
        standalone:
          files: ["**/internal/plugin/standalone/**", "!$test"]
          deny:
            - {pkg: github.com/crosswatch-io/crosswatch/cmd/crosswatch/, desc: the plugin does not link the whole operator}
            - {pkg: github.com/crosswatch-io/crosswatch/controllers/pkg/, desc: the plugin links no registry client}
            - {pkg: github.com/crosswatch-io/crosswatch/test/, desc: only tests import test code}
            - {pkg: k8s.io/apiserver/, desc: the plugin links no API server}
        # A prediction runs the operator's stages and informers, and evaluates schemas as the API server does.
        predict:
          files: ["**/internal/plugin/{localapi,predict}/**", "!$test"]
          deny:
            - {pkg: github.com/crosswatch-io/crosswatch/internal/plugin/cli, desc: a prediction prints nothing}
            - {pkg: github.com/crosswatch-io/crosswatch/internal/query, desc: a prediction does not need the operator}
        plugin:
          list-mode: lax
          files: ["**/{cmd/kubectl-crosswatch,internal/plugin}/**", "!**/internal/plugin/{localapi,predict,standalone}/**", "!$test"]
          allow:
            - github.com/crosswatch-io/crosswatch/api/
            - github.com/crosswatch-io/crosswatch/internal/plugin/
            - github.com/crosswatch-io/crosswatch/internal/kube/apierror$
            - github.com/crosswatch-io/crosswatch/internal/composer/identity$
            - github.com/crosswatch-io/crosswatch/internal/composer/model$
            - github.com/crosswatch-io/crosswatch/internal/flagvalue$
            - github.com/crosswatch-io/crosswatch/internal/textlimit$
            - github.com/crosswatch-io/crosswatch/internal/function$
            - github.com/crosswatch-io/crosswatch/internal/kube/gitops$
            - github.com/crosswatch-io/crosswatch/internal/kube/usage$
            - github.com/crosswatch-io/crosswatch/internal/ops/schedule$
            - github.com/crosswatch-io/crosswatch/internal/ops/spec$
            - github.com/crosswatch-io/crosswatch/internal/preview$
            - github.com/crosswatch-io/crosswatch/internal/redact$
            - github.com/crosswatch-io/crosswatch/internal/rollout$
            - github.com/crosswatch-io/crosswatch/internal/version$
            - github.com/crosswatch-io/crosswatch/internal/xpkg/graph$
            - github.com/crosswatch-io/crosswatch/internal/xr$
            - github.com/crosswatch-io/crosswatch/internal/xr/health$
            - github.com/crosswatch-io/crosswatch/internal/protection$
            - github.com/crosswatch-io/crosswatch/internal/xr/revision$
            - github.com/crosswatch-io/crosswatch/internal/xr/xcrd$
          deny:
            - {pkg: github.com/crosswatch-io/crosswatch/, desc: the plugin links no operator code}
            - {pkg: k8s.io/apiserver/, desc: the plugin links no API server}
        # No Kubernetes client, gRPC or metrics.
        pure:
          list-mode: strict
          files: ["**/internal/{function/pipeline,composer/hold,composer/guard,composer/model,composer/plan,composer/identity,xr/revision,composer/run,rollout,protection,xr/xcrd,xpkg/graph,ops/schedule}/*.go", "!$test"]
          allow: [$gostd, github.com/Masterminds/semver/, github.com/robfig/cron/v3$, google.golang.org/protobuf/, sigs.k8s.io/yaml$,
            github.com/planetscale/vtprotobuf/types/known/structpb$,
            k8s.io/api/, k8s.io/apiextensions-apiserver/pkg/apis/, k8s.io/apimachinery/, k8s.io/utils/,
            github.com/crosswatch-io/crosswatch/api/, github.com/crosswatch-io/crosswatch/internal/kube/apierror$,
            github.com/crosswatch-io/crosswatch/internal/dependency$, github.com/crosswatch-io/crosswatch/internal/function/pipeline$,
            github.com/crosswatch-io/crosswatch/internal/kube/jsonhash$, github.com/crosswatch-io/crosswatch/internal/redact$,
            github.com/crosswatch-io/crosswatch/internal/xr/revision$, github.com/crosswatch-io/crosswatch/internal/textlimit$,
            github.com/crosswatch-io/crosswatch/internal/composer/hold$, github.com/crosswatch-io/crosswatch/internal/composer/guard$,
            github.com/crosswatch-io/crosswatch/internal/composer/model$, github.com/crosswatch-io/crosswatch/internal/composer/identity$,
            github.com/crosswatch-io/crosswatch/internal/xr$, github.com/crosswatch-io/crosswatch/internal/protection$,
            github.com/crosswatch-io/crosswatch/internal/xr/xcrd$]
        # The plan, and the packages with which it decides. The time and random IDs are its inputs; see forbidigo.
        plan:
          files: ["**/internal/composer/{plan,model,guard,hold,identity}/**", "!$test"]
          deny:
            - {pkg: context, desc: the plan makes no request}
            - {pkg: net, desc: the plan makes no request}
            - {pkg: os, desc: the plan reads only its input}
            - {pkg: k8s.io/utils/clock, desc: the time is an input of the plan}
            - {pkg: crypto/rand, desc: random IDs are inputs of the plan}
            - {pkg: math/rand, desc: random IDs are inputs of the plan}
        # The packages that pure ones import.
        base:
          list-mode: strict
          files: ["**/internal/{kube/apierror,kube/jsonhash,redact,textlimit,xr}/*.go", "!$test"]
          allow: [$gostd, google.golang.org/protobuf/, k8s.io/api/, k8s.io/apimachinery/, k8s.io/utils/, sigs.k8s.io/json$,
            github.com/crosswatch-io/crosswatch/api/, github.com/crosswatch-io/crosswatch/internal/kube/jsonhash$]
        tracker:
          list-mode: strict
          files: ["**/internal/dependency/**", "!$test"]
          allow: [$gostd, k8s.io/apimachinery/pkg/apis/meta/v1$, k8s.io/apimachinery/pkg/labels$,
            k8s.io/apimachinery/pkg/runtime/schema$, k8s.io/apimachinery/pkg/types$, github.com/crosswatch-io/crosswatch/api/]
          deny:
            - {pkg: log, desc: the tracker does not log}
            - {pkg: net, desc: the tracker has no client}
            - {pkg: time, desc: the tracker has no clock}
        # The queue has no client, and does not know the engine's controllers.
        queue:
          list-mode: strict
          files: ["**/internal/engine/queue/**", "!$test"]
          allow: [$gostd, k8s.io/apimachinery/, k8s.io/client-go/util/workqueue$, k8s.io/utils/, github.com/crosswatch-io/crosswatch/internal/priority$,
            github.com/crosswatch-io/crosswatch/internal/allocation$,
            sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue$, sigs.k8s.io/controller-runtime/pkg/reconcile$]
        # The breaker receives the time as an argument.
        breaker:
          list-mode: strict
          files: ["**/internal/engine/breaker/**", "!$test"]
          allow: [$gostd, k8s.io/apimachinery/pkg/runtime/schema$, k8s.io/apimachinery/pkg/types$, k8s.io/apimachinery/pkg/util/sets$]
          deny:
            - {pkg: log, desc: a breaker does not log}
            - {pkg: net, desc: a breaker has no client}
            - {pkg: sync, desc: the caller synchronizes access to a breaker}
        api:
          list-mode: strict
          files: ["**/api/**", "!$test"]
          allow: [$gostd, google.golang.org/, k8s.io/api/, k8s.io/apiextensions-apiserver/pkg/apis/, k8s.io/apimachinery/,
            github.com/crosswatch-io/crosswatch/api/]
        # The framework runs the operator through its entry point, and imports no test suite.
        test-framework:
          list-mode: lax
          files: ["**/test/framework/**", "!$test"]
          allow: [github.com/crosswatch-io/crosswatch/api/, github.com/crosswatch-io/crosswatch/cmd/crosswatch/app$,
            github.com/crosswatch-io/crosswatch/internal/engine, github.com/crosswatch-io/crosswatch/internal/xr$,
            github.com/crosswatch-io/crosswatch/internal/xr/revision$, github.com/crosswatch-io/crosswatch/examples/scheduler/function/server$,
            github.com/crosswatch-io/crosswatch/examples/packages/bucket$, github.com/crosswatch-io/crosswatch/internal/dependency$,
            github.com/crosswatch-io/crosswatch/internal/kube/apierror$, github.com/crosswatch-io/crosswatch/test/framework]
          deny: [{pkg: github.com/crosswatch-io/crosswatch/, desc: use the operator through package app}]

  exclusions:
    generated: strict
    presets: [std-error-handling]
    rules:
      - path: _test\.go$|^test/
        linters: [errchkjson, funlen, gocognit, noctx, prealloc, unparam]
      - path: ^(test/(integration|sim)|internal/engine)/ # The linter does not see that the framework calls t.Parallel.
        linters: [tparallel]
      - path-except: ^internal/composer/(plan|model|guard|hold|identity)/
        linters: [forbidigo]
        text: the time is an input of the plan
      - path: _test\.go$
        linters: [forbidigo]
        text: the time is an input of the plan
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
