# The nested XR is gone, but the cache still has it. Its resources may remain, so the Usage keeps its label.
observed:
  job: {apiVersion: example.org/v1, kind: Job}
  usage: {apiVersion: protection.crossplane.io/v1beta1, kind: Usage, spec: {by: {apiVersion: example.org/v1, kind: Job, resourceRef: {name: job}}}}
reconciles:
- {desired: {usage: {}}}
- {after: 10s, desired: {usage: {}}}
- {desired: {}}
- {after: 10s, desired: {}}
