apiVersion: v1
kind: ConfigMap
metadata: {name: a, namespace: team, labels: {shared: "yes"}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: a, namespace: other, labels: {shared: "yes"}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: b, namespace: team}
