# Four nodes with four drives each, behind HAProxy. It serves the S3 API on port 9000, the console on 9001, and tables on 8081 and 8080.
#   docker compose -f deploy/compose/cluster.yml --env-file cairn.env up -d
# See docs/deploy/containers.md for the contents of cairn.env. All nodes run on this machine, so use this file to try out a cluster
# or as a template.
name: cairn-cluster

x-node: &node
  # Set CAIRN_IMAGE in the file with the credentials, so that every command uses the same release.
  image: ${CAIRN_IMAGE:-cairn:0.5.0}
  command: server http://node{1...4}:9000/data{1...4}
  environment:
    CAIRN_ROOT_USER: ${CAIRN_ROOT_USER:?is missing, see docs/deploy/containers.md}
    CAIRN_ROOT_PASSWORD: ${CAIRN_ROOT_PASSWORD:?is missing, see docs/deploy/containers.md}
    CAIRN_CLUSTER_SECRET: ${CAIRN_CLUSTER_SECRET:?is missing, see docs/deploy/containers.md}
    CAIRN_MASTER_KEY: ${CAIRN_MASTER_KEY:-}
    # Only HAProxy may report a client's address.
    CAIRN_TRUSTED_PROXIES: &haproxy-address ${BACKEND_NETWORK:-10.213.76}.254
    CAIRN_TABLES: "on"
    CAIRN_TABLES_POSTGRES_SEMANTICS: "on"
    # If this is unset, the key is derived from the root password, and "cairn tables key" prints it.
    CAIRN_TABLES_API_KEYS: ${CAIRN_TABLES_API_KEYS:-}
    # The base URL of links to shared objects. If this is unset, a link has the host of its request.
    CAIRN_SERVER_URL: ${CAIRN_SERVER_URL:-}
  # This health check only informs operators. HAProxy runs its own checks.
  healthcheck:
    test: [CMD, cairn, admin, status]
    interval: 30s
    timeout: 10s
    start_period: 2m
  # The node sizes its caches, buffers and SQL workers from this limit. It needs at least 512m: docs/deploy/sizing.md.
  mem_limit: ${CAIRN_MEMORY_LIMIT:-2g}
  # When an administrator restarts a node, it exits and relies on Docker to start it again.
  restart: always
  stop_grace_period: 60s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

services:
  node1:
    <<: *node
    hostname: node1
    networks: {default: {}, backend: {aliases: [backend1]}}
    volumes:
      - node1-data1:/data1
      - node1-data2:/data2
      - node1-data3:/data3
      - node1-data4:/data4
      - node1-state:/var/lib/cairn
      - node1-cache:/tmp

  node2:
    <<: *node
    hostname: node2
    networks: {default: {}, backend: {aliases: [backend2]}}
    volumes:
      - node2-data1:/data1
      - node2-data2:/data2
      - node2-data3:/data3
      - node2-data4:/data4
      - node2-state:/var/lib/cairn
      - node2-cache:/tmp

  node3:
    <<: *node
    hostname: node3
    networks: {default: {}, backend: {aliases: [backend3]}}
    volumes:
      - node3-data1:/data1
      - node3-data2:/data2
      - node3-data3:/data3
      - node3-data4:/data4
      - node3-state:/var/lib/cairn
      - node3-cache:/tmp

  node4:
    <<: *node
    hostname: node4
    networks: {default: {}, backend: {aliases: [backend4]}}
    volumes:
      - node4-data1:/data1
      - node4-data2:/data2
      - node4-data3:/data3
      - node4-data4:/data4
      - node4-state:/var/lib/cairn
      - node4-cache:/tmp

  haproxy:
    image: ${HAPROXY_IMAGE:-haproxy:3.0}
    environment:
      # Docker's built-in DNS server. HAProxy needs it because container addresses change.
      NODE_DNS: 127.0.0.11:53
      STORAGE_NODES: backend
      TABLE_NODES: backend
    networks:
      default:
      backend:
        ipv4_address: *haproxy-address
    # Only IPv4 is published, because Docker would relay IPv6 clients from a private address of its own.
    ports:
      - "0.0.0.0:9000:80"
      - "0.0.0.0:9001:9001"
      - "0.0.0.0:8081:8081"
      - "0.0.0.0:8080:8080"
    volumes:
      - ../haproxy/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
    restart: always

networks:
  # HAProxy reaches the nodes on this network, where it has a fixed address.
  backend:
    internal: true
    ipam:
      config:
        - subnet: ${BACKEND_NETWORK:-10.213.76}.0/24

volumes:
  node1-data1:
  node1-data2:
  node1-data3:
  node1-data4:
  node1-state:
  node1-cache:
  node2-data1:
  node2-data2:
  node2-data3:
  node2-data4:
  node2-state:
  node2-cache:
  node3-data1:
  node3-data2:
  node3-data3:
  node3-data4:
  node3-state:
  node3-cache:
  node4-data1:
  node4-data2:
  node4-data3:
  node4-data4:
  node4-state:
  node4-cache:
