# The command begins with the binary's name, the engine creates the drive's folder, and the variables have their old names.
services:
  store:
    command: minio server /srv/objects --console-address :9090
    volumes: ["./made/by/engine:/srv/objects"]
    environment:
      MINIO_ROOT_USER: ""
      MINIO_ROOT_PASSWORD: ""
      MINIO_ACCESS_KEY: owner
      MINIO_SECRET_KEY: 8letters
  # The image's entry point is mc, and the alias comes from a variable.
  helper:
    image: $IMAGE
    depends_on: {store: {condition: service_healthy}}
    environment: {MC_HOST_target: "http://owner:8letters@store:9000"}
    command: mb --ignore-existing target/files
