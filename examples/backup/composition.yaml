apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: databases.backup.example.org
spec:
  compositeTypeRef: {apiVersion: backup.example.org/v1, kind: Database}
  deletionPolicy: Pipeline
  mode: Pipeline
  pipeline:
  - step: compose
    functionRef: {name: function-go-templating}
    input:
      apiVersion: gotemplating.fn.crossplane.io/v1beta1
      kind: GoTemplate
      source: Inline
      inline:
        template: |
          {{- $xr := .observed.composite.resource }}
          {{- $name := quote $xr.metadata.name }}
          {{- $deleting := index $xr.metadata "deletionTimestamp" }}
          {{- $hasVolume := false }}
          {{- $hasData := false }}
          {{- $backedUp := false }}
          {{- $ready := "False" }}
          {{- with index .observed "resources" }}
            {{- with index . "volume" }}
              {{- $hasVolume = true }}
              {{- $hasData = not (index .resource.metadata "deletionTimestamp") }}
            {{- end }}
            {{- with index . "server" }}{{ with index .resource "status" }}
              {{- if index . "readyReplicas" }}{{ $ready = "True" }}{{ end }}
            {{- end }}{{ end }}
            {{- with index . "backup" }}{{ with index .resource "status" }}{{ range index . "conditions" }}
              {{- if and (eq .type "Complete") (eq .status "True") }}{{ $backedUp = true }}{{ end }}
            {{- end }}{{ end }}{{ end }}
          {{- end }}
          {{- $needsBackup := and $deleting $hasData (not $backedUp) }}

          {{- if or (not $deleting) $needsBackup }}
          ---
          apiVersion: v1
          kind: PersistentVolumeClaim
          metadata:
            name: {{ $name }}
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: volume
              gotemplating.fn.crossplane.io/ready: "True"
          spec:
            accessModes: [ReadWriteOnce]
            resources: {requests: {storage: 1Gi}}
          ---
          apiVersion: v1
          kind: Service
          metadata:
            name: {{ $name }}
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: service
              gotemplating.fn.crossplane.io/ready: "True"
          spec:
            clusterIP: None
            selector:
              backup.example.org/database: {{ $name }}
            ports: [{port: 5432, protocol: TCP}]
          ---
          apiVersion: apps/v1
          kind: Deployment
          metadata:
            name: {{ $name }}
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: server
              gotemplating.fn.crossplane.io/ready: {{ quote $ready }}
          spec:
            strategy: {type: Recreate}
            selector:
              matchLabels:
                backup.example.org/database: {{ $name }}
            template:
              metadata:
                labels:
                  backup.example.org/database: {{ $name }}
              spec:
                containers:
                - name: postgres
                  image: postgres:17
                  env:
                  - {name: PGDATA, value: /data/postgres}
                  - name: POSTGRES_PASSWORD
                    valueFrom:
                      secretKeyRef:
                        name: {{ quote $xr.spec.passwordSecretName }}
                        key: password
                  readinessProbe:
                    exec: {command: [pg_isready, --host=127.0.0.1, --username=postgres]}
                  volumeMounts: [{name: data, mountPath: /data}]
                volumes:
                - name: data
                  persistentVolumeClaim:
                    claimName: {{ $name }}
          {{- end }}

          {{- /* The completed Job is the evidence of the backup, so it stays until the volume is gone. */}}
          {{- if or $needsBackup (and $deleting $backedUp $hasVolume) }}
          ---
          apiVersion: batch/v1
          kind: Job
          metadata:
            name: {{ $name }}
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: backup
          spec:
            template:
              spec:
                restartPolicy: Never
                containers:
                - name: backup
                  image: postgres:17
                  command:
                  - pg_dumpall
                  - --host={{ $xr.metadata.name }}
                  - --username=postgres
                  - --file=/backups/{{ $xr.metadata.name }}-{{ $xr.metadata.uid }}.sql
                  env:
                  - name: PGPASSWORD
                    valueFrom:
                      secretKeyRef:
                        name: {{ quote $xr.spec.passwordSecretName }}
                        key: password
                  volumeMounts: [{name: backups, mountPath: /backups}]
                volumes:
                - name: backups
                  persistentVolumeClaim:
                    claimName: {{ quote $xr.spec.backupClaimName }}
          {{- end }}
