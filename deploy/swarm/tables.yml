# Adds three nodes for tables to stack.yml. Its HAProxy then serves their REST API on port 8081, and gRPC on 8080.
# To use it, add STACK_FILES=deploy/swarm/tables.yml to swarm.env.
# See docs/deploy/containers.md for the required secrets. These nodes store only a cache, so they can run on any machine.
version: "3.8"

x-tables: &tables
  image: ${CAIRN_IMAGE:?is missing, see docs/deploy/containers.md}
  command: tables
  environment:
    CAIRN_TABLES_STORE: http://haproxy:80
    CAIRN_TABLES_STORE_ACCESS_KEY_FILE: /run/secrets/cairn-tables-access-key
    CAIRN_TABLES_STORE_SECRET_KEY_FILE: /run/secrets/cairn-tables-secret-key
    CAIRN_TABLES_API_KEYS_FILE: /run/secrets/cairn-tables-api-keys
    CAIRN_TABLES_POSTGRES_SEMANTICS: "on"
  secrets: [cairn-tables-access-key, cairn-tables-secret-key, cairn-tables-api-keys]
  networks: [nodes]
  volumes: ["tables-cache:/tmp"]
  stop_grace_period: 60s
  read_only: true
  cap_drop: [ALL]
  deploy:
    endpoint_mode: dnsrr
    # The node sizes its caches, buffers and SQL workers from this limit. It needs at least 512m: docs/deploy/sizing.md.
    resources:
      limits:
        memory: ${TABLES_MEMORY_LIMIT:-2g}
      reservations:
        memory: ${TABLES_MEMORY_LIMIT:-2g}

# Each node is a separate service, because MinIODB's HAProxy configuration expects these names and Swarm does not name replicas.
services:
  miniodb-1:
    <<: *tables
    hostname: miniodb-1

  miniodb-2:
    <<: *tables
    hostname: miniodb-2

  miniodb-3:
    <<: *tables
    hostname: miniodb-3

  haproxy:
    environment:
      TABLE_NODES: miniodb-
    ports:
      - {published: 8081, target: 8081, mode: host}
      - {published: 8080, target: 8080, mode: host}

secrets:
  cairn-tables-access-key:
    external: true
  cairn-tables-secret-key:
    external: true
  cairn-tables-api-keys:
    external: true

volumes:
  tables-cache:
