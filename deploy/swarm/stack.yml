# Four nodes in four zones of a Docker Swarm, behind HAProxy. Each node runs on the machine that is labeled with its zone.
#   docker node update --label-add zone=a MACHINE        (repeat for zones b to d)
#   deploy/swarm/deploy.sh swarm.env
# Swarm cannot pass a machine's label to a container, so each service repeats the label that it requires in CAIRN_ZONE.
# To use other labels than a to d, set CAIRN_ZONE_1 to CAIRN_ZONE_4. Each label must be on exactly one machine.
# See docs/deploy/containers.md for the required secrets, the contents of swarm.env, and upgrades.
version: "3.8"

x-node: &node
  # There is no default, because a command that lacks the variable would then replace all nodes with another release.
  image: ${CAIRN_IMAGE:?is missing, see docs/deploy/containers.md}
  command: server http://node{1...4}:9000/data{1...4}
  environment: &environment
    CAIRN_ROOT_USER_FILE: /run/secrets/cairn-root-user
    CAIRN_ROOT_PASSWORD_FILE: /run/secrets/cairn-root-password
    CAIRN_CLUSTER_SECRET_FILE: /run/secrets/cairn-cluster-secret
    CAIRN_MASTER_KEY_FILE: /run/secrets/cairn-master-keys
    # Swarm gives HAProxy no fixed address, so the nodes trust the network that they share only with it.
    CAIRN_TRUSTED_PROXIES: &backend-subnet ${BACKEND_NETWORK:-10.213.77}.0/24
    # The base URL of links to shared objects. If this is unset, a link has the host of its request.
    CAIRN_SERVER_URL: ${CAIRN_SERVER_URL:-}
  secrets: [cairn-root-user, cairn-root-password, cairn-cluster-secret, cairn-master-keys]
  stop_grace_period: 60s
  read_only: true
  cap_drop: [ALL]

x-deploy: &deploy
  # Nodes must reach each other at their own addresses, not through a virtual IP address of Swarm.
  endpoint_mode: dnsrr
  restart_policy:
    condition: any
    delay: 1s
  # The node sizes its caches and buffers from this limit: docs/deploy/sizing.md.
  resources:
    limits:
      memory: ${CAIRN_MEMORY_LIMIT:-2g}
    reservations:
      memory: ${CAIRN_MEMORY_LIMIT:-2g}

services:
  node1:
    <<: *node
    hostname: node1
    networks: {nodes: {}, backend: {aliases: [backend1]}}
    environment:
      <<: *environment
      CAIRN_ZONE: ${CAIRN_ZONE_1:-a}
    # These volumes are local to the machine. Prefer mounts of its disks, for example:  - /mnt/drive1:/data1
    volumes: ["data1:/data1", "data2:/data2", "data3:/data3", "data4:/data4", "state:/var/lib/cairn"]
    deploy:
      <<: *deploy
      placement:
        constraints: ["node.labels.zone == ${CAIRN_ZONE_1:-a}"]

  node2:
    <<: *node
    hostname: node2
    networks: {nodes: {}, backend: {aliases: [backend2]}}
    environment:
      <<: *environment
      CAIRN_ZONE: ${CAIRN_ZONE_2:-b}
    # These volumes are local to the machine. Prefer mounts of its disks, for example:  - /mnt/drive1:/data1
    volumes: ["data1:/data1", "data2:/data2", "data3:/data3", "data4:/data4", "state:/var/lib/cairn"]
    deploy:
      <<: *deploy
      placement:
        constraints: ["node.labels.zone == ${CAIRN_ZONE_2:-b}"]

  node3:
    <<: *node
    hostname: node3
    networks: {nodes: {}, backend: {aliases: [backend3]}}
    environment:
      <<: *environment
      CAIRN_ZONE: ${CAIRN_ZONE_3:-c}
    # These volumes are local to the machine. Prefer mounts of its disks, for example:  - /mnt/drive1:/data1
    volumes: ["data1:/data1", "data2:/data2", "data3:/data3", "data4:/data4", "state:/var/lib/cairn"]
    deploy:
      <<: *deploy
      placement:
        constraints: ["node.labels.zone == ${CAIRN_ZONE_3:-c}"]

  node4:
    <<: *node
    hostname: node4
    networks: {nodes: {}, backend: {aliases: [backend4]}}
    environment:
      <<: *environment
      CAIRN_ZONE: ${CAIRN_ZONE_4:-d}
    # These volumes are local to the machine. Prefer mounts of its disks, for example:  - /mnt/drive1:/data1
    volumes: ["data1:/data1", "data2:/data2", "data3:/data3", "data4:/data4", "state:/var/lib/cairn"]
    deploy:
      <<: *deploy
      placement:
        constraints: ["node.labels.zone == ${CAIRN_ZONE_4:-d}"]

  haproxy:
    image: ${HAPROXY_IMAGE:-haproxy:3.0}
    environment:
      # Docker's built-in DNS server. HAProxy needs it because container addresses change.
      NODE_DNS: 127.0.0.11:53
      STORAGE_NODES: backend
    configs:
      - source: haproxy
        target: /usr/local/etc/haproxy/haproxy.cfg
    networks: [nodes, backend]
    # Swarm's routing mesh would replace every client's address with a private one. Each machine therefore runs a replica.
    ports:
      - {published: 9000, target: 80, mode: host}
      - {published: 9001, target: 9001, mode: host}
    deploy:
      endpoint_mode: dnsrr
      replicas: ${HAPROXY_REPLICAS:-4}

networks:
  nodes:
  # Attach no other service to this network, because it could forge the addresses of clients.
  backend:
    internal: true
    ipam:
      config:
        - subnet: *backend-subnet

configs:
  haproxy:
    # Swarm cannot change a config, so each version of haproxy.cfg needs its own name. deploy.sh uses the file's checksum.
    name: ${HAPROXY_CONFIG:-cairn_haproxy_0.5.0}
    file: ../haproxy/haproxy.cfg

secrets:
  cairn-root-user:
    external: true
  cairn-root-password:
    external: true
  cairn-cluster-secret:
    external: true
  cairn-master-keys:
    external: true

volumes:
  data1:
  data2:
  data3:
  data4:
  state:
