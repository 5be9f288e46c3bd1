apiVersion: crosswatch.io/v1alpha1
kind: RolloutPolicy
metadata: {name: apps}
spec:
  compositionRef: {name: apps}
  steps: [{count: 1}]
