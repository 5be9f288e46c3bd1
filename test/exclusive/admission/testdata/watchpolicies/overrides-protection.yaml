# Another policy denies deletion for all kinds in the group.
apiVersion: crosswatch.io/v1alpha1
kind: WatchPolicy
metadata:
  name: overrides-protection
spec:
  kinds: [{group: shop.example.org, kind: Cart}]
  ignore: [.status.seen]
