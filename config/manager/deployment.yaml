apiVersion: apps/v1
kind: Deployment
metadata:
  name: crosswatch
  namespace: crossplane-system
  labels:
    app.kubernetes.io/name: crosswatch
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: crosswatch
  # The new replica syncs its informers before the old one releases the Lease, so a rollout pauses
  # reconciliation for only a second or two.
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: crosswatch
      annotations:
        kubectl.kubernetes.io/default-container: crosswatch
    spec:
      serviceAccountName: crosswatch
      automountServiceAccountToken: true
      # The operator does not use Service environment variables.
      enableServiceLinks: false
      priorityClassName: crosswatch
      # The lease is released last, when everything else has stopped.
      terminationGracePeriodSeconds: 40
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: crosswatch
        image: crosswatch
        args:
        - --namespace=$(POD_NAMESPACE)
        - --leader-elect
        - --metrics-bind-address=:8443
        - --health-probe-bind-address=:8081
        - --webhook-bind-address=:9443
        - --xpkg-cache-dir=/cache/xpkg
        - --pod-name=$(POD_NAME)
        env:
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              apiVersion: v1 # explicit, to avoid a conflict when switching to server-side apply
              fieldPath: metadata.namespace
        - name: POD_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.name
        # GOMEMLIMIT makes Go collect garbage more often before the container is OOM-killed. It is
        # 1000/1024 of the limit, which leaves room for memory that Go does not account for.
        - name: MEMORY_LIMIT_KIB
          valueFrom:
            resourceFieldRef:
              resource: limits.memory
              divisor: 1Ki
        - name: GOMEMLIMIT
          value: $(MEMORY_LIMIT_KIB)000B
        ports:
        - name: metrics
          containerPort: 8443
        - name: health
          containerPort: 8081
        - name: webhook
          containerPort: 9443
        startupProbe:
          httpGet:
            path: /healthz
            port: health
          periodSeconds: 2
          failureThreshold: 30
        livenessProbe:
          httpGet:
            path: /healthz
            port: health
          periodSeconds: 10
          timeoutSeconds: 5
        readinessProbe:
          httpGet:
            path: /readyz
            port: health
          periodSeconds: 5
          timeoutSeconds: 5
        # Memory usage grows with the number of XRs and watched objects. A restart does not reduce
        # it, so a limit that is too low causes a crash loop. There is no CPU limit, because
        # throttling would delay reconciles. To size the requests, see docs/operate/scaling.md.
        resources:
          requests:
            cpu: 100m
            memory: 256Mi
          limits:
            memory: 2Gi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
        volumeMounts:
        - name: package-cache
          mountPath: /cache/xpkg
      # The operator evicts cached packages itself. Exceeding a sizeLimit would evict the pod.
      volumes:
      - name: package-cache
        emptyDir: {}
