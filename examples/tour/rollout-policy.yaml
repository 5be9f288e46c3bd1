# The settling time and the soaks are short for the tour. Use minutes or hours in production.
apiVersion: crosswatch.io/v1alpha1
kind: RolloutPolicy
metadata: {name: logs}
spec:
  compositionRef: {name: logs}
  maxInFlight: 10
  settlingTime: 2s
  steps:
  - {selector: {matchLabels: {env: dev}}, count: 1, soak: 2s}
  - {selector: {matchLabels: {env: dev}}, soak: 2s}
  - {approval: Manual} # The remaining XRs follow the last step.
