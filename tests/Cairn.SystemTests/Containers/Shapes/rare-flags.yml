# MinIO starts with these flags and values, although some of them have no effect there either.
services:
  store:
    command: --compat -C /settings server /store/drive{1...4} -console-address :8080 --certs-dir /certificates --json
    volumes: ["drive:/store", "./empty:/certificates"]
    environment:
      MINIO_DEFAULT_BUCKETS: files
      MINIO_DOMAIN: http://localhost:9000
      MINIO_UPDATE: "off"
      MINIO_USE_SSL: "false"
    healthcheck: {test: "curl -f localhost:8080/minio/health/live"}
