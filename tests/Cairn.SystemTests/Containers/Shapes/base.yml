# MinioShapeTests merges each of the other files with this one.
services:
  store:
    image: $IMAGE
    container_name: store
    ports: ["9000:9000"]
    environment:
      MINIO_ROOT_USER: owner
      MINIO_ROOT_PASSWORD: 8letters
    healthcheck:
      test: [CMD, curl, -f, "http://localhost:9000/minio/health/live"]
      interval: 2s
      timeout: 2m
      retries: 100
volumes:
  drive:
