# One node with four drives. Objects remain readable if any two drives are lost.
#   docker compose -f deploy/compose/single.yml up -d
# Unless you set a root credential, the first start generates one and logs it. See docs/deploy/containers.md.
name: cairn

services:
  cairn:
    image: ${CAIRN_IMAGE:-cairn:0.5.0}
    command: server /data{1...4}
    environment:
      CAIRN_ROOT_USER: ${CAIRN_ROOT_USER:-}
      CAIRN_ROOT_PASSWORD: ${CAIRN_ROOT_PASSWORD:-}
      # The keys of users keep working if you change the root password: docs/deploy/containers.md.
      CAIRN_SPARE_KEY: "on"
      CAIRN_MASTER_KEY: ${CAIRN_MASTER_KEY:-}
      # If this is unset, the key is derived from the root password, and "cairn tables key" prints it.
      CAIRN_TABLES_API_KEYS: ${CAIRN_TABLES_API_KEYS:-}
      CAIRN_TABLES_POSTGRES_SEMANTICS: "on"
      # The base URL of links to shared objects. If this is unset, a link has the host of its request.
      CAIRN_SERVER_URL: ${CAIRN_SERVER_URL:-}
    ports:
      - "9000:9000"
      - "9001:9001"
      # The REST and gRPC APIs of tables. Their metrics port, 9090, requires no key and is therefore not published.
      - "8081:8081"
      - "8080:8080"
    # To survive a disk failure, mount a separate disk for each drive, for example:  - /mnt/drive1:/data1
    volumes:
      - data1:/data1
      - data2:/data2
      - data3:/data3
      - data4:/data4
      - state:/var/lib/cairn
      - cache:/tmp
    # The node sizes its caches, buffers and SQL workers from this limit. It needs at least 512m: docs/deploy/sizing.md.
    mem_limit: ${CAIRN_MEMORY_LIMIT:-4g}
    restart: always
    stop_grace_period: 60s
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

volumes:
  data1:
  data2:
  data3:
  data4:
  # Holds the generated credential and the node's record of its drives.
  state:
  # The query cache for table files. It is safe to delete.
  cache:
