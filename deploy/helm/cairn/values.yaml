# What pods run. The cluster's machines must be able to pull it: see docs/operating/kubernetes.md.
image: cairn:0.2.0

# With four nodes any one may be away and all goes on; with two away, reads go on.
nodes: 4
drivesPerNode: 4

# The chart refuses to lower the number of nodes. Set this for one upgrade, after the last nodes have been drained.
drainedNodes: false

# Of each drive. Drives are claimed from a storage class; without a name from the default one. Local disks are best: the store
# keeps its own copies.
driveSize: 100Gi
storageClass: ""

# The secret with CAIRN_ROOT_USER, CAIRN_ROOT_PASSWORD and CAIRN_CLUSTER_SECRET, and any other setting that is one.
# By default it is named like the release.
secret: ""

# Further settings, by the names in docs/reference/configuration.md, such as CAIRN_REGION: eu-west-1
environment: {}

# SQL tables on ports 8081 (REST) and 8080 (gRPC) of the service. Their key is CAIRN_TABLES_API_KEYS in the secret; without it
# one is derived from the root password.
tables: true

# Two nodes on one machine fail together. Allow it only to try the store out on fewer machines.
shareMachines: false

# OnDelete: deploy/kubernetes/upgrade.sh replaces one pod after the other, each when the store can spare it. RollingUpdate
# needs no command, and does not wait until what a pod has missed is healed.
updateStrategy: OnDelete

# Each node sizes its caches, buffers and SQL workers from the memory limit: see docs/operating/memory.md. It needs at least 512Mi,
# or 256Mi without tables. Kubernetes requests as much as the limit, which is right, because the node plans to use all of it.
resources:
  requests:
    cpu: 250m
  limits:
    memory: 2Gi
