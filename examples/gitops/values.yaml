# Values for the Crosswatch chart, under both tools.
image:
  repository: registry.example.org/crosswatch
  tag: v1
queryAPI:
  enabled: true
