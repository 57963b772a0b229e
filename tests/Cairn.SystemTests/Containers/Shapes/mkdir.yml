# A shell creates the buckets as folders, again at every start.
services:
  store:
    entrypoint: sh
    command: -euc 'mkdir -p /data/{files,more} && /opt/bin/minio server --quiet /data'
    volumes: ["drive:/data"]
    healthcheck: {test: [CMD, mc, ready, local]}
