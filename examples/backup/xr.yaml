apiVersion: backup.example.org/v1
kind: Database
metadata:
  name: orders
spec:
  passwordSecretName: orders-password
  backupClaimName: backups
