{{- /* An upgrade without --reuse-values falls back to four nodes, which would delete the pods of all others. */}}
{{- /* shrink-policy.yaml refuses that with any tool. This check stops "helm upgrade" before it changes anything. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- if and (gt (int .spec.replicas) (int $.Values.nodes)) (not $.Values.drainedNodes) }}
{{- fail (printf "The release has %d nodes, and nodes=%d would delete pods that hold data. Keep its values with --reuse-values. To shrink it, drain the last nodes first, and add --set drainedNodes=true." (int .spec.replicas) (int $.Values.nodes)) }}
{{- end }}
{{- end }}
{{- $nodes := include "cairn.range" (list 0 (sub (int .Values.nodes) 1)) }}
{{- $drives := include "cairn.range" (list 1 .Values.drivesPerNode) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "cairn.labels" . | nindent 4 }}
  {{- $isRolling := eq .Values.updateStrategy "RollingUpdate" }}
  {{- if and .Values.shrinkPolicy (or $isRolling (not .Values.drainedNodes)) }}
  annotations:
    {{- if not .Values.drainedNodes }}
    cairn/keep-nodes: "true"
    {{- end }}
    {{- if $isRolling }}
    cairn/guard-updates: "true"
    {{- end }}
  {{- end }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ int .Values.nodes }}
  # Start all pods at once, because no pod becomes ready without the others.
  podManagementPolicy: Parallel
  updateStrategy:
    type: {{ .Values.updateStrategy }}
  {{- if $isRolling }}
  # Gives a restarted pod time to heal the writes that it missed before the next pod restarts. See rolling-policy.yaml.
  minReadySeconds: 60
  {{- end }}
  selector:
    matchLabels:
      {{- include "cairn.labels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "cairn.labels" . | nindent 8 }}
        {{- if .Values.podLabels }}
        {{- include "cairn.podLabels" . | nindent 8 }}
        {{- end }}
      {{- if or .Values.init .Values.podAnnotations }}
      annotations:
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- with .Values.init }}
        # Unlike a ConfigMap, an annotation changes one pod at a time, so an invalid file cannot keep the other pods
        # from restarting.
        cairn/init: {{ toPrettyJson . | quote }}
        {{- end }}
      {{- end }}
    spec:
      automountServiceAccountToken: false
      # Otherwise Kubernetes sets variables such as CAIRN_PORT, which look like settings of the store.
      enableServiceLinks: false
      # By default, a stopping node serves for 3 s and drains requests for up to 30 s. It then needs time to close its drives.
      terminationGracePeriodSeconds: 60
      {{- include "cairn.podFields" . | nindent 6 }}
      topologySpreadConstraints:
        {{- with .Values.topologySpreadConstraints }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "cairn.labels" . | nindent 14 }}
        {{- end }}
      {{- with include "cairn.affinity" . }}
      affinity:
        {{- . | nindent 8 }}
      {{- end }}
      containers:
        - name: cairn
          image: {{ .Values.image }}
          {{- with .Values.imagePullPolicy }}
          imagePullPolicy: {{ . }}
          {{- end }}
          args:
            - server
            - {{ include "cairn.scheme" . }}://{{ .Release.Name }}-{{ $nodes }}.{{ .Release.Name }}-nodes:9000/data{{ $drives }}
          envFrom:
            - secretRef:
                name: {{ .Values.secret | default .Release.Name }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: CAIRN_NODE
              value: $(POD_NAME).{{ .Release.Name }}-nodes
            {{- with .Values.zoneLabel }}
            - name: CAIRN_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['{{ . }}']
            {{- end }}
            - name: CAIRN_TABLES
              value: {{ ternary "off" "on" (empty .Values.tables) | quote }}
            {{- if and .Values.postgresSemantics (not (hasKey (include "cairn.environment" . | fromJson) "CAIRN_TABLES_POSTGRES_SEMANTICS")) }}
            - name: CAIRN_TABLES_POSTGRES_SEMANTICS
              value: "on"
            {{- end }}
            {{- $hasLimit := hasKey (.Values.environment | default dict) "CAIRN_TABLES_EPHEMERAL_LIMIT" }}
            {{- if and .Values.tables .Values.limitSpills (not $hasLimit) }}
            # Stops a query before its temporary files get the pod evicted.
            - name: CAIRN_TABLES_EPHEMERAL_LIMIT
              valueFrom:
                resourceFieldRef:
                  resource: limits.ephemeral-storage
                  divisor: 1Mi
            {{- end }}
            {{- range $name, $value := include "cairn.environment" . | fromJson }}
            - name: {{ $name }}
              value: {{ quote $value }}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: s3
              containerPort: 9000
            - name: console
              containerPort: 9001
            - name: cluster
              containerPort: 9002
            {{- if .Values.tables }}
            - name: tables
              containerPort: 8081
            - name: tables-grpc
              containerPort: 8080
            - name: tables-metrics
              containerPort: 9090
            {{- end }}
          # A node listens only after it has found enough other nodes and drives, which can take arbitrarily long.
          startupProbe:
            httpGet:
              path: /health/live
              port: s3
              scheme: {{ include "cairn.scheme" . | upper }}
            periodSeconds: 2
            failureThreshold: 43200
          livenessProbe:
            httpGet:
              path: /health/live
              port: s3
              scheme: {{ include "cairn.scheme" . | upper }}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /health/ready
              port: s3
              scheme: {{ include "cairn.scheme" . | upper }}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 2
          securityContext:
            {{- include "cairn.securityContext" . | nindent 12 }}
          {{- with .Values.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            {{- range $drive := untilStep 1 (int (add .Values.drivesPerNode 1)) 1 }}
            - name: data{{ $drive }}
              mountPath: /data{{ $drive }}
            {{- end }}
            - name: state
              mountPath: /var/lib/cairn
            - name: cache
              mountPath: /tmp
            {{- if (.Values.tls).secret }}
            # Kubernetes would not deliver a renewed certificate to a mount with subPath.
            - name: certs
              mountPath: /etc/cairn/certs
              readOnly: true
            {{- end }}
            {{- if .Values.init }}
            - name: init
              mountPath: /etc/cairn/init
              readOnly: true
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        # The cache and the spills of queries. It has no sizeLimit, which the kubelet would enforce by an eviction.
        - name: cache
          emptyDir: {}
        {{- with (.Values.tls).secret }}
        - name: certs
          secret:
            secretName: {{ quote . }}
            items:
              - key: tls.crt
                path: public.crt
              - key: tls.key
                path: private.key
        {{- end }}
        {{- if .Values.init }}
        - name: init
          downwardAPI:
            items:
              - path: init.json
                fieldRef:
                  fieldPath: metadata.annotations['cairn/init']
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    {{- range $drive := untilStep 1 (int (add .Values.drivesPerNode 1)) 1 }}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data{{ $drive }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $.Values.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ toYaml $.Values.driveSize }}
    {{- end }}
    # Holds the node's state outside its drives, and audit records that have not been delivered yet.
    # Before the first start, raise its size to the minimum of its class, and avoid a class that provides whole disks.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.stateStorageClass | default .Values.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.stateSize | default "1Gi" | toYaml }}
