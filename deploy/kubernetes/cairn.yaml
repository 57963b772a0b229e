# A store of four nodes. Made from deploy/helm/cairn by eng/packaging/manifests.sh. See docs/deploy/kubernetes.md.
---
# Allows Kubernetes to drain only one machine at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: cairn
  labels:
    app.kubernetes.io/name: cairn
    app.kubernetes.io/instance: cairn
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: cairn
      app.kubernetes.io/instance: cairn
---
# The service for clients.
apiVersion: v1
kind: Service
metadata:
  name: cairn
  labels:
    app.kubernetes.io/name: cairn
    app.kubernetes.io/instance: cairn
spec:
  selector:
    app.kubernetes.io/name: cairn
    app.kubernetes.io/instance: cairn
  ports:
    - name: s3
      port: 9000
      targetPort: s3
    - name: console
      port: 9001
      targetPort: console
    - name: tables
      port: 8081
      targetPort: tables
    - name: tables-grpc
      port: 8080
      targetPort: tables-grpc
---
# The service for traffic between nodes. Each pod gets its DNS name before it is ready, because it needs the others to become ready.
apiVersion: v1
kind: Service
metadata:
  name: cairn-nodes
  labels:
    app.kubernetes.io/name: cairn
    app.kubernetes.io/instance: cairn
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: cairn
    app.kubernetes.io/instance: cairn
  ports:
    - name: s3
      port: 9000
      targetPort: s3
    - name: cluster
      port: 9002
      targetPort: cluster
    - name: tables-metrics
      port: 9090
      targetPort: tables-metrics
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: cairn
  labels:
    app.kubernetes.io/name: cairn
    app.kubernetes.io/instance: cairn
spec:
  serviceName: cairn-nodes
  replicas: 4
  # Start all pods at once, because no pod becomes ready without the others.
  podManagementPolicy: Parallel
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      app.kubernetes.io/name: cairn
      app.kubernetes.io/instance: cairn
  template:
    metadata:
      labels:
        app.kubernetes.io/name: cairn
        app.kubernetes.io/instance: cairn
    spec:
      automountServiceAccountToken: false
      # Otherwise Kubernetes sets variables such as CAIRN_PORT, which look like settings of the store.
      enableServiceLinks: false
      # By default, a stopping node serves for 3 s and drains requests for up to 30 s. It then needs time to close its drives.
      terminationGracePeriodSeconds: 60
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: cairn
              app.kubernetes.io/instance: cairn
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app.kubernetes.io/instance: cairn
                app.kubernetes.io/name: cairn
            topologyKey: kubernetes.io/hostname
      containers:
        - name: cairn
          image: cairn:0.5.0
          args:
            - server
            - http://cairn-{0...3}.cairn-nodes:9000/data{1...4}
          envFrom:
            - secretRef:
                name: cairn
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: CAIRN_NODE
              value: $(POD_NAME).cairn-nodes
            - name: CAIRN_TABLES
              value: "on"
            - name: CAIRN_TABLES_POSTGRES_SEMANTICS
              value: "on"
            # Stops a query before its temporary files get the pod evicted.
            - name: CAIRN_TABLES_EPHEMERAL_LIMIT
              valueFrom:
                resourceFieldRef:
                  resource: limits.ephemeral-storage
                  divisor: 1Mi
          ports:
            - name: s3
              containerPort: 9000
            - name: console
              containerPort: 9001
            - name: cluster
              containerPort: 9002
            - name: tables
              containerPort: 8081
            - name: tables-grpc
              containerPort: 8080
            - name: tables-metrics
              containerPort: 9090
          # A node listens only after it has found enough other nodes and drives, which can take arbitrarily long.
          startupProbe:
            httpGet:
              path: /health/live
              port: s3
              scheme: HTTP
            periodSeconds: 2
            failureThreshold: 43200
          livenessProbe:
            httpGet:
              path: /health/live
              port: s3
              scheme: HTTP
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /health/ready
              port: s3
              scheme: HTTP
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 2
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 250m
          volumeMounts:
            - name: data1
              mountPath: /data1
            - name: data2
              mountPath: /data2
            - name: data3
              mountPath: /data3
            - name: data4
              mountPath: /data4
            - name: state
              mountPath: /var/lib/cairn
            - name: cache
              mountPath: /tmp
      volumes:
        # The cache and the spills of queries. It has no sizeLimit, which the kubelet would enforce by an eviction.
        - name: cache
          emptyDir: {}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data1
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 100Gi
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data2
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 100Gi
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data3
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 100Gi
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data4
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 100Gi
    # Holds the node's state outside its drives, and audit records that have not been delivered yet.
    # Before the first start, raise its size to the minimum of its class, and avoid a class that provides whole disks.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 1Gi
