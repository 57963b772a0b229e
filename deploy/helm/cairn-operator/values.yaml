image: cairn:0.3.0-dev
imagePullSecrets: []

# One replica is the leader, and the others are standbys.
replicas: 1

# The namespaces to manage. The operator gets no access to others. An empty list means the whole cluster.
namespaces: []

# Lets the operator read the Node object of a pod to learn its zone. Kubernetes 1.35 and later do not need this.
readZones: true

resources:
  requests:
    cpu: 50m
    memory: 192Mi
