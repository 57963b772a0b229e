# The container image. All machines of the cluster must be able to pull it; see docs/deploy/kubernetes.md.
image: cairn:0.5.0

# With four nodes, reads and writes continue if one node is offline. If two are offline, only reads continue.
nodes: 4
drivesPerNode: 4

# The chart refuses to reduce the number of nodes unless this is set. Drain the last nodes first, then set it for one upgrade.
drainedNodes: false

# Has the API server enforce that rule, so that it also holds with "helm template", Argo CD and Kustomize. This needs
# Kubernetes 1.30, and the permission to create a ValidatingAdmissionPolicy. Without it, only "helm upgrade" checks.
# This value also installs the policy that guards a RollingUpdate.
shrinkPolicy: true

# The size of each drive, and the storage class that provides it (the default class if empty). Local disks are best, because Cairn
# provides its own redundancy.
driveSize: 100Gi
storageClass: ""

# Each node also has a small volume for its state, by default in the class of the drives. Raise the size if the class
# has a larger minimum, and name another class if it provides whole disks. An upgrade cannot change these values.
stateSize: 1Gi
stateStorageClass: ""

# The Secret that holds CAIRN_ROOT_USER, CAIRN_ROOT_PASSWORD, CAIRN_CLUSTER_SECRET and any other confidential settings. Its default name
# is the name of the release.
secret: ""

# Additional environment variables from docs/reference/configuration.md, such as CAIRN_REGION: eu-west-1
environment: {}

# Serves SQL tables on ports 8081 (REST) and 8080 (gRPC) of the service. Set their API key as CAIRN_TABLES_API_KEYS in the Secret.
# Otherwise, a key is derived from the root password.
tables: true

# Sets --tables-postgres-semantics, which changes the results of some statements: see docs/tables/postgres-sql.md. An upgrade with
# --reuse-values leaves it off.
postgresSemantics: true

# Stops a query before its temporary files get the pod evicted. They stay below resources.limits.ephemeral-storage, if
# that is set, and leave 15% of the machine's disk free. An upgrade with --reuse-values leaves this off.
limitSpills: true

# Nodes on the same machine fail together. Allow this only to try out Cairn on fewer machines.
shareMachines: false

# The label of a pod that holds its zone. Kubernetes 1.35 and later copy topology.kubernetes.io/zone from the machine to
# the pod. Set this before the first start.
zoneLabel: ""

# With OnDelete, you run deploy/kubernetes/upgrade.sh, which replaces each pod only when it is safe to stop. RollingUpdate needs no
# command, but does not wait until a restarted pod has healed. It needs shrinkPolicy, or it can stop a pod while
# another one is down.
updateStrategy: OnDelete

# Each node sizes its caches, buffers and SQL workers from the memory limit: see docs/deploy/sizing.md. It needs at least 512Mi,
# or 256Mi without tables. Kubernetes requests as much as the limit, which is right, because the node plans to use all of it.
resources:
  requests:
    cpu: 250m
  limits:
    memory: 2Gi

# These values go into the pods, in the forms that Kubernetes defines.
imagePullPolicy: ""
nodeSelector: {}
tolerations: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
imagePullSecrets: []
serviceAccountName: ""

# Adds to the rule that keeps the nodes on different machines.
affinity: {}

# Replaces the default, which spreads the nodes over zones where possible.
topologySpreadConstraints: []

# On a platform that chooses the IDs, such as OpenShift, set each ID to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001

# Changes the security context of the container, which meets the Pod Security Standard "restricted".
securityContext: {}

# Buckets to create, each only once, such as [uploads, "assets:download"].
buckets: []

# The content of the file for --init: buckets with settings, users, policies and keys. See docs/use/provisioning.md. Write each
# secret as {env: NAME}, and put NAME into the Secret.
init: {}

tls:
  # A Secret with tls.crt and tls.key. If it is set, all client ports use TLS. The certificate must cover RELEASE.NAMESPACE.svc.
  secret: ""

ingress:
  # The host names of the S3 API and of the console. The chart creates an Ingress if at least one is set.
  host: ""
  consoleHost: ""
  className: ""
  # The Secret with the certificate that the Ingress controller presents for these names.
  tlsSecret: ""
  annotations: {}

# Annotations of the Service for clients. Some Ingress controllers read their backend settings there.
serviceAnnotations: {}

# Lets the Prometheus Operator scrape every node.
serviceMonitor:
  enabled: false
  # A Secret whose key "token" holds the bearer token. It is required unless environment has CAIRN_METRICS_ACCESS: public.
  tokenSecret: ""
  # The labels by which your Prometheus selects ServiceMonitors.
  labels: {}
  # If it is empty, Prometheus uses its own scrape interval.
  interval: ""
  # Replaces the default, which trusts ca.crt in tls.secret and expects the name RELEASE.NAMESPACE.svc.
  tlsConfig: {}
