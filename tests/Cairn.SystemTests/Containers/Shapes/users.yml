# The server runs as another user, and the helper creates an account for the application.
services:
  store:
    user: "1234"
    entrypoint: ""
    command: minio server /data
    volumes: ["drive:/data"]
  helper:
    image: $IMAGE
    depends_on: {store: {condition: service_healthy}}
    entrypoint:
      - bash
      - -ec
      - |
        mc alias set target http://store:9000 owner 8letters --api S3v4
        mc stat target/files || mc mb target/files
        mc version enable target/files
        mc anonymous set download target/files/
        mc admin user add target application its-secret
        mc admin policy attach target readwrite --user application
        MC_HOST_own=http://application:its-secret@store:9000 mc cp /etc/hostname own/files/
