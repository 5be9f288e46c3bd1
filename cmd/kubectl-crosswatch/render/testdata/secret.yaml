apiVersion: v1
kind: Secret
metadata: {name: login, namespace: team}
stringData: {password: hunter2}
