# The objects that users create under each ENGINE.
apiVersion: RUN.example.org/v1
kind: Database
metadata: {namespace: RUN, name: RUN-ENGINE-claim}
spec:
  writeConnectionSecretToRef: {name: ENGINE-claim}
---
apiVersion: RUN.example.org/v1
kind: Database
metadata: {namespace: RUN, name: RUN-ENGINE-manual-claim}
spec:
  compositionUpdatePolicy: Manual
---
apiVersion: RUN.example.org/v1
kind: XDatabase
metadata: {name: RUN-ENGINE-legacy}
spec:
  compositionUpdatePolicy: Manual
---
apiVersion: RUN.example.org/v1
kind: Network
metadata: {name: RUN-ENGINE-network}
spec: {}
---
apiVersion: RUN.example.org/v1
kind: App
metadata: {namespace: RUN, name: ENGINE-automatic}
spec:
  settings: {a: "1", b: "2", c: "3", d: "4"}
---
apiVersion: RUN.example.org/v1
kind: App
metadata: {namespace: RUN, name: ENGINE-manual}
spec:
  settings: {a: "1"}
  crossplane: {compositionUpdatePolicy: Manual}
---
apiVersion: RUN.example.org/v1
kind: App
metadata: {namespace: RUN, name: ENGINE-selector}
spec:
  settings: {a: "1"}
  crossplane:
    compositionRevisionSelector:
      matchLabels: {channel: stable}
---
apiVersion: protection.crossplane.io/v1beta1
kind: Usage
metadata: {namespace: RUN, name: ENGINE}
spec:
  reason: The migration must keep this protection.
  of:
    apiVersion: RUN.example.org/v1
    kind: App
    resourceRef: {name: ENGINE-manual}
