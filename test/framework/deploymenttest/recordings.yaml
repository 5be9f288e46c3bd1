# Each list has the output of "kubectl get deployment --watch" for one Deployment, with
# kube-controller-manager 1.34.3. "restart" is kubectl rollout restart, and "template" kubectl set image.
# The Deployments have a function's defaults: minReadySeconds 5, maxSurge 1 and maxUnavailable 0.
# "recreate" means the strategy Recreate, and "unavailable" means Kubernetes' default strategy.
# revision is the annotation deployment.kubernetes.io/revision. template numbers the distinct pod
# templates. Other fields, including the conditions, are omitted.
deleted-pod:
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1}}
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1}}
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1}}
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
deleted-pod-of-four:
- {generation: 1, revision: "1", template: 1, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 1, revision: "1", template: 1, replicas: 4, status: {observedGeneration: 1, replicas: 3, updatedReplicas: 3, readyReplicas: 3, availableReplicas: 3}}
- {generation: 1, revision: "1", template: 1, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 3, availableReplicas: 3}}
- {generation: 1, revision: "1", template: 1, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 3}}
- {generation: 1, revision: "1", template: 1, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
restart-four:
- {generation: 1, revision: "1", template: 1, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "1", template: 2, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 1, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 1, readyReplicas: 5, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 1, readyReplicas: 5, availableReplicas: 5}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, updatedReplicas: 1, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 2, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 2, readyReplicas: 5, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 2, readyReplicas: 5, availableReplicas: 5}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, updatedReplicas: 2, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 3, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 3, readyReplicas: 5, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 3, readyReplicas: 5, availableReplicas: 5}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, updatedReplicas: 3, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 4, readyReplicas: 5, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 4, readyReplicas: 5, availableReplicas: 5}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
restart-one:
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 2, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 2, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 2, updatedReplicas: 1, readyReplicas: 2, availableReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 2, updatedReplicas: 1, readyReplicas: 2, availableReplicas: 2}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
restart-recreate:
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 2, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 1, updatedReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 1, updatedReplicas: 1, readyReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
scale-during-rollout:
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 2, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 2, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 2, updatedReplicas: 1, readyReplicas: 2, availableReplicas: 1}}
- {generation: 3, revision: "2", template: 2, replicas: 3, status: {observedGeneration: 2, replicas: 2, updatedReplicas: 1, readyReplicas: 2, availableReplicas: 1}}
- {generation: 3, revision: "2", template: 2, replicas: 3, status: {observedGeneration: 3, replicas: 2, updatedReplicas: 1, readyReplicas: 2, availableReplicas: 1}}
- {generation: 3, revision: "2", template: 2, replicas: 3, status: {observedGeneration: 3, replicas: 2, updatedReplicas: 1, readyReplicas: 2, availableReplicas: 1}}
- {generation: 3, revision: "2", template: 2, replicas: 3, status: {observedGeneration: 3, replicas: 3, updatedReplicas: 2, readyReplicas: 2, availableReplicas: 1}}
- {generation: 3, revision: "2", template: 2, replicas: 3, status: {observedGeneration: 3, replicas: 4, updatedReplicas: 2, readyReplicas: 2, availableReplicas: 1}}
- {generation: 3, revision: "2", template: 2, replicas: 3, status: {observedGeneration: 3, replicas: 4, updatedReplicas: 2, readyReplicas: 3, availableReplicas: 1}}
- {generation: 3, revision: "2", template: 2, replicas: 3, status: {observedGeneration: 3, replicas: 4, updatedReplicas: 2, readyReplicas: 4, availableReplicas: 1}}
- {generation: 3, revision: "2", template: 2, replicas: 3, status: {observedGeneration: 3, replicas: 4, updatedReplicas: 2, readyReplicas: 4, availableReplicas: 2}}
- {generation: 3, revision: "2", template: 2, replicas: 3, status: {observedGeneration: 3, replicas: 4, updatedReplicas: 2, readyReplicas: 4, availableReplicas: 3}}
- {generation: 3, revision: "2", template: 2, replicas: 3, status: {observedGeneration: 3, replicas: 4, updatedReplicas: 2, readyReplicas: 4, availableReplicas: 4}}
- {generation: 3, revision: "2", template: 2, replicas: 3, status: {observedGeneration: 3, replicas: 3, updatedReplicas: 2, readyReplicas: 3, availableReplicas: 3}}
- {generation: 3, revision: "2", template: 2, replicas: 3, status: {observedGeneration: 3, replicas: 4, updatedReplicas: 3, readyReplicas: 3, availableReplicas: 3}}
- {generation: 3, revision: "2", template: 2, replicas: 3, status: {observedGeneration: 3, replicas: 4, updatedReplicas: 3, readyReplicas: 4, availableReplicas: 3}}
- {generation: 3, revision: "2", template: 2, replicas: 3, status: {observedGeneration: 3, replicas: 4, updatedReplicas: 3, readyReplicas: 4, availableReplicas: 4}}
- {generation: 3, revision: "2", template: 2, replicas: 3, status: {observedGeneration: 3, replicas: 3, updatedReplicas: 3, readyReplicas: 3, availableReplicas: 3}}
scale-to-three:
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 1, replicas: 3, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 1, replicas: 3, status: {observedGeneration: 2, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 1, replicas: 3, status: {observedGeneration: 2, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 1, replicas: 3, status: {observedGeneration: 2, replicas: 3, updatedReplicas: 3, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 1, replicas: 3, status: {observedGeneration: 2, replicas: 3, updatedReplicas: 3, readyReplicas: 2, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 1, replicas: 3, status: {observedGeneration: 2, replicas: 3, updatedReplicas: 3, readyReplicas: 3, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 1, replicas: 3, status: {observedGeneration: 2, replicas: 3, updatedReplicas: 3, readyReplicas: 3, availableReplicas: 3}}
scale-to-zero-and-back:
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 1, replicas: 0, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 1, replicas: 0, status: {observedGeneration: 2, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 1, replicas: 0, status: {observedGeneration: 2}}
- {generation: 3, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 2}}
- {generation: 3, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 3}}
- {generation: 3, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 3}}
- {generation: 3, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 3, replicas: 1, updatedReplicas: 1}}
- {generation: 3, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 3, replicas: 1, updatedReplicas: 1, readyReplicas: 1}}
- {generation: 3, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 3, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
template-at-zero:
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 1, replicas: 0, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 1, replicas: 0, status: {observedGeneration: 2, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 1, replicas: 0, status: {observedGeneration: 2}}
- {generation: 3, revision: "1", template: 2, replicas: 0, status: {observedGeneration: 2}}
- {generation: 3, revision: "2", template: 2, replicas: 0, status: {observedGeneration: 2}}
- {generation: 3, revision: "2", template: 2, replicas: 0, status: {observedGeneration: 3}}
- {generation: 4, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 3}}
- {generation: 4, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 4}}
- {generation: 4, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 4}}
- {generation: 4, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 4, replicas: 1, updatedReplicas: 1}}
- {generation: 4, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 4, replicas: 1, updatedReplicas: 1, readyReplicas: 1}}
- {generation: 4, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 4, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
template-four:
- {generation: 1, revision: "1", template: 1, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "1", template: 2, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 1, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 1, readyReplicas: 5, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 1, readyReplicas: 5, availableReplicas: 5}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, updatedReplicas: 1, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 2, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 2, readyReplicas: 5, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 2, readyReplicas: 5, availableReplicas: 5}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, updatedReplicas: 2, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 3, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 3, readyReplicas: 5, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 3, readyReplicas: 5, availableReplicas: 5}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, updatedReplicas: 3, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 4, readyReplicas: 5, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 4, readyReplicas: 5, availableReplicas: 5}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
template-four-unavailable:
- {generation: 1, revision: "1", template: 1, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "1", template: 2, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, updatedReplicas: 1, readyReplicas: 3, availableReplicas: 3}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 2, readyReplicas: 4, availableReplicas: 3}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 2, readyReplicas: 5, availableReplicas: 3}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 2, readyReplicas: 5, availableReplicas: 5}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 3, updatedReplicas: 2, readyReplicas: 3, availableReplicas: 3}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 4, readyReplicas: 3, availableReplicas: 3}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 3}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 4, readyReplicas: 5, availableReplicas: 3}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 4, readyReplicas: 5, availableReplicas: 5}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
template-one:
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 2, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 2, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 2, updatedReplicas: 1, readyReplicas: 2, availableReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 2, updatedReplicas: 1, readyReplicas: 2, availableReplicas: 2}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
template-recreate-four:
- {generation: 1, revision: "1", template: 1, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "1", template: 2, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "1", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, updatedReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, updatedReplicas: 4, readyReplicas: 3}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, updatedReplicas: 4, readyReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
template-recreate-one:
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 2, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 2, revision: "1", template: 2, replicas: 1, status: {observedGeneration: 2}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 1, updatedReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 1, updatedReplicas: 1, readyReplicas: 1}}
- {generation: 2, revision: "2", template: 2, replicas: 1, status: {observedGeneration: 2, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
undo-during-rollout:
- {generation: 1, revision: "1", template: 1, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "1", template: 2, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 1, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 1, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 1, readyReplicas: 5, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 1, readyReplicas: 5, availableReplicas: 5}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 4, updatedReplicas: 1, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 2, readyReplicas: 4, availableReplicas: 4}}
- {generation: 2, revision: "2", template: 2, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 2, readyReplicas: 5, availableReplicas: 4}}
- {generation: 3, revision: "2", template: 1, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 2, readyReplicas: 5, availableReplicas: 4}}
- {generation: 3, revision: "3", template: 1, replicas: 4, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 2, readyReplicas: 5, availableReplicas: 4}}
- {generation: 3, revision: "3", template: 1, replicas: 4, status: {observedGeneration: 3, replicas: 5, updatedReplicas: 3, readyReplicas: 5, availableReplicas: 4}}
- {generation: 3, revision: "3", template: 1, replicas: 4, status: {observedGeneration: 3, replicas: 4, updatedReplicas: 3, readyReplicas: 4, availableReplicas: 4}}
- {generation: 3, revision: "3", template: 1, replicas: 4, status: {observedGeneration: 3, replicas: 5, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
- {generation: 3, revision: "3", template: 1, replicas: 4, status: {observedGeneration: 3, replicas: 5, updatedReplicas: 4, readyReplicas: 5, availableReplicas: 4}}
- {generation: 3, revision: "3", template: 1, replicas: 4, status: {observedGeneration: 3, replicas: 5, updatedReplicas: 4, readyReplicas: 5, availableReplicas: 5}}
- {generation: 3, revision: "3", template: 1, replicas: 4, status: {observedGeneration: 3, replicas: 4, updatedReplicas: 4, readyReplicas: 4, availableReplicas: 4}}
unready-pod:
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1}}
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1}}
- {generation: 1, revision: "1", template: 1, replicas: 1, status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}}
