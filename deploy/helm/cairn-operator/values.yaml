image: cairn:0.3.0-dev
imagePullSecrets: []

# One replica is the leader, and the others are standbys.
replicas: 1

# The namespaces to manage. The operator gets no access to others. An empty list means the whole cluster.
namespaces: []

resources:
  requests:
    cpu: 50m
    memory: 192Mi
