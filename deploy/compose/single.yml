# One node with four drives, two of which may be lost:  docker compose -f deploy/compose/single.yml up -d
# The log shows the credential that the first start generates, unless it is given. See docs/operating/containers.md.
name: cairn

services:
  cairn:
    image: ${CAIRN_IMAGE:-cairn:0.2.0}
    command: server /data{1...4}
    environment:
      CAIRN_ROOT_USER: ${CAIRN_ROOT_USER:-}
      CAIRN_ROOT_PASSWORD: ${CAIRN_ROOT_PASSWORD:-}
      CAIRN_MASTER_KEY: ${CAIRN_MASTER_KEY:-}
      # Without it the key is derived from the root password: cairn tables key
      CAIRN_TABLES_API_KEYS: ${CAIRN_TABLES_API_KEYS:-}
      # Links to shared objects begin with it.
      CAIRN_SERVER_URL: ${CAIRN_SERVER_URL:-http://localhost:9000}
    ports:
      - "9000:9000"
      - "9001:9001"
      # Tables: REST and gRPC. Their metrics on 9090 ask for no key, and stay inside.
      - "8081:8081"
      - "8080:8080"
    # To protect anything, each drive needs a disk of its own:  - /mnt/drive1:/data1
    volumes:
      - data1:/data1
      - data2:/data2
      - data3:/data3
      - data4:/data4
      - state:/var/lib/cairn
      - cache:/tmp
    # The node sizes its caches, buffers and SQL workers from this limit. It needs at least 512m: docs/operating/memory.md.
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
  # The generated credential, and what the node remembers of its drives.
  state:
  # What queries keep of the files of tables. It may be lost.
  cache:
