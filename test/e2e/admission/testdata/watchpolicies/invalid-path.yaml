# The path is not valid JSONPath.
apiVersion: crosswatch.io/v1alpha1
kind: WatchPolicy
metadata:
  name: invalid-path
spec:
  kinds: [{kind: ConfigMap}]
  ignore: ["data[heartbeat"]
