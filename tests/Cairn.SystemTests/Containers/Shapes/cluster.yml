# The nodes share only the root credential.
services:
  store:
    hostname: node1
    command: &command server http://node{1...2}/data/drive{1...2}
    volumes: ["drive:/data"]
    environment: {MINIO_DEFAULT_BUCKETS: files}
    healthcheck: {test: [CMD, mc, ready, local]}
    depends_on: [node2]
  node2:
    image: $IMAGE
    command: *command
    volumes: ["./second:/data"]
    environment: {MINIO_ROOT_USER: owner, MINIO_ROOT_PASSWORD: 8letters}
