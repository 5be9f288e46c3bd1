# The provider's admission webhook denies this name.
apiVersion: storage.example.org/v1
kind: Bucket
metadata:
  name: has.dot
