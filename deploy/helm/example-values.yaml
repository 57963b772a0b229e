# Values for the chart "cairn" that use all of its optional parts. docs/deploy/kubernetes.md explains them.
buckets: [uploads, "assets:download"]
init:
  buckets:
    logs: {}
    photos: {versioning: enabled, quota: 500GiB}
  users:
    app: {policies: [readwrite]}
  keys:
    app-key: {user: app, secret: {env: APP_SECRET}}
tls:
  secret: cairn-tls
ingress:
  host: s3.example.com
  consoleHost: console.example.com
  className: nginx
  tlsSecret: example-tls
serviceMonitor:
  enabled: true
  tokenSecret: cairn-metrics
  labels: {release: prometheus}
