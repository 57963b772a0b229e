# The server runs in the background while mc sets it up in the same container.
services:
  store:
    entrypoint:
      - /bin/sh
      - -c
      - |
        minio server /export &
        until curl -s localhost:9000; do sleep 0.5; done
        mc alias set self http://localhost:9000 "$$MINIO_ROOT_USER" "$$MINIO_ROOT_PASSWORD"
        mc ls self | grep --quiet files || mc mb self/files
        touch /finished
        wait
    volumes: ["drive:/export"]
    healthcheck: {test: "test -f /finished && wget -q --spider http://localhost:9000/minio/health/ready"}
