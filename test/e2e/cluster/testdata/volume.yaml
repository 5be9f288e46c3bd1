# The claimRef reserves this volume for the guide's PVC, even if the cluster has a default StorageClass.
apiVersion: v1
kind: PersistentVolume
metadata:
  name: world-database
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Gi}
  claimRef: {namespace: default, name: world-database}
  hostPath: {path: /tmp/world-database}
