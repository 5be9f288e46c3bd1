# A revert finds the object whose new name was ignored, even if its resource name could be that of a list entry.
observed:
  s3: &bucket {apiVersion: storage.example.org/v1, kind: Bucket, spec: {forProvider: {}}}
  s4: *bucket
  db-1: *bucket
reconciles:
- {desired: &renamed {s3: {metadata: {name: a}}, s4: {metadata: {name: b}}, db-1: {metadata: {name: c}}}}
- {after: 1s}
- {after: 1m, desired: *renamed}
