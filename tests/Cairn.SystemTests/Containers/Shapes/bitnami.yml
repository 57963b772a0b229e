# Bitnami's services, like the service containers of CI jobs, have no command.
services:
  store:
    volumes: ["drive:/bitnami/minio/data"]
    environment:
      MINIO_DEFAULT_BUCKETS: more,files:download
      MINIO_API_PORT_NUMBER: 9000
      MINIO_SCHEME: http
    healthcheck: {test: mc ls local | grep files}
