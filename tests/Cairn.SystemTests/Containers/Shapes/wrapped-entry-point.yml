# A shell hands the command to the original entry point, and the health check only opens the port.
services:
  store:
    entrypoint: [/bin/bash, -c, 'mkdir -p /data/s3/files; exec /usr/bin/docker-entrypoint.sh "$$0" "$$@"']
    command: [server, --address, "0.0.0.0:9000", /data/s3/]
    volumes: ["drive:/data/s3"]
    healthcheck: {test: "timeout 60s bash -c ': >/dev/tcp/localhost/9000'"}
