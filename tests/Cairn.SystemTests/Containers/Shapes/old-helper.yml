# The helper waits in a loop, and uses mc's old commands and a host name with an underscore.
services:
  store:
    command: server /data
    volumes: ["drive:/data"]
    environment: {MINIO_DOMAIN: object_store}
    networks: {default: {aliases: [object_store, files.object_store]}}
  helper:
    image: $IMAGE
    entrypoint:
      - /bin/sh
      - -ec
      - |
        until (/usr/bin/mc config host add target http://object_store:9000 owner 8letters) do sleep 1; done
        /usr/bin/mc rm -r --force target/files || true
        /usr/bin/mc mb target/files --region=eu-west-2
        /usr/bin/mc policy set download target/files
        /usr/bin/mc cp /etc/hostname target/files/seed
        curl -f http://files.object_store:9000/seed
