# Four nodes in four zones of a Docker Swarm, behind HAProxy. Each node runs on the machine that is labeled with its zone.
#   docker node update --label-add zone=a MACHINE        (repeat for zones b to d)
#   docker stack deploy -c deploy/swarm/stack.yml cairn
# Swarm cannot pass a machine's label to a container, so each service repeats the label that it requires in CAIRN_ZONE.
# To use other labels than a to d, set CAIRN_ZONE_1 to CAIRN_ZONE_4. Each label must be on exactly one machine.
# See docs/deploy/containers.md for the required secrets and for upgrades. Redeploying the stack restarts all nodes at once.
version: "3.8"

x-node: &node
  image: ${CAIRN_IMAGE:-cairn:0.4.0-dev}
  command: server http://node{1...4}:9000/data{1...4}
  environment: &environment
    CAIRN_ROOT_USER_FILE: /run/secrets/cairn-root-user
    CAIRN_ROOT_PASSWORD_FILE: /run/secrets/cairn-root-password
    CAIRN_CLUSTER_SECRET_FILE: /run/secrets/cairn-cluster-secret
    CAIRN_MASTER_KEY_FILE: /run/secrets/cairn-master-keys
    # The base URL of links to shared objects.
    CAIRN_SERVER_URL: ${CAIRN_SERVER_URL:-http://localhost:9000}
  secrets: [cairn-root-user, cairn-root-password, cairn-cluster-secret, cairn-master-keys]
  networks: [nodes]
  stop_grace_period: 60s
  read_only: true
  cap_drop: [ALL]

x-deploy: &deploy
  # Nodes must reach each other at their own addresses, not through a virtual IP address of Swarm.
  endpoint_mode: dnsrr
  restart_policy:
    condition: any
    delay: 1s
  # The node sizes its caches and buffers from this limit: docs/deploy/memory.md.
  resources:
    limits:
      memory: ${CAIRN_MEMORY_LIMIT:-2g}
    reservations:
      memory: ${CAIRN_MEMORY_LIMIT:-2g}

services:
  node1:
    <<: *node
    hostname: node1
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
    configs:
      - source: haproxy
        target: /usr/local/etc/haproxy/haproxy.cfg
    networks: [nodes]
    ports:
      - "9000:80"
      - "9001:9001"
    deploy:
      replicas: 2

networks:
  nodes:

configs:
  haproxy:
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
