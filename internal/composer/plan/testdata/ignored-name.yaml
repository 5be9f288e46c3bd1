# A number in a resource name does not make it a list entry, so a revert finds the object whose new name was ignored.
observed:
  s3: &bucket {apiVersion: storage.example.org/v1, kind: Bucket, spec: {forProvider: {}}}
  logs-2024: *bucket
  data-v1: *bucket
reconciles:
- {desired: &renamed {s3: {metadata: {name: a}}, logs-2024: {metadata: {name: b}}, data-v1: {metadata: {name: c}}}}
- {after: 1s}
- {after: 1m, desired: *renamed}
