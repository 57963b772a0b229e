image: cairn:0.5.0
imagePullSecrets: []

# One replica is the leader, and the others are standbys.
replicas: 1

# The namespaces to manage. An empty list means the whole cluster. In other namespaces, the operator has permissions
# only for its own kinds of resources, which it ignores there.
namespaces: []

# Lets the operator read the Node object of a pod to learn its zone. Kubernetes 1.35 and later do not need this.
readZones: true

resources:
  requests:
    cpu: 50m
    memory: 192Mi

# These values go into the pods, in the forms that Kubernetes defines.
imagePullPolicy: ""
nodeSelector: {}
tolerations: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}
extraEnv: []
affinity: {}
topologySpreadConstraints: []

# On a platform that chooses the IDs, such as OpenShift, set each ID to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001

# Changes the security context of the container, which meets the Pod Security Standard "restricted".
securityContext: {}

# Lets the Prometheus Operator scrape /metrics on port 8080.
podMonitor:
  enabled: false
  # The labels by which your Prometheus selects PodMonitors.
  labels: {}
