# A cluster on one machine, to try things out and to copy from: three etcd, three nodes, two gateways, a client, Prometheus.
# Instructions: docs/start/containers.md. Works with the plugin `docker compose` and with docker-compose 1.29.
#
# One network, so that every container's device is eth0. The service address of the volume "files", 172.30.77.50, is added to it on
# the gateway that owns the volume. Addresses are fixed because clients, etcd and gateways know them.
x-image: &image
  image: ${NASGATE_IMAGE:-nasgate:latest}
  build:
    context: ..
    dockerfile: container/Dockerfile

x-careful: &careful
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  tmpfs: ["/tmp:mode=1777,size=64m"]

x-etcd: &etcd
  <<: *careful
  image: ${ETCD_IMAGE:-gcr.io/etcd-development/etcd:v3.5.21}
  stop_grace_period: 10s
  healthcheck:
    test: [CMD, etcdctl, endpoint, health]
    interval: 10s
    timeout: 5s
    start_period: 60s

x-node: &node
  <<: [*image, *careful]
  command: [node]
  stop_grace_period: 30s
  secrets: [nasgate]

# Taking a service address needs two capabilities. The gateway switches to user 1654 itself, so that it can keep them.
x-gateway: &gateway
  <<: [*image, *careful]
  user: "0:0"
  cap_add: [NET_ADMIN, NET_RAW, SETUID, SETGID, SETPCAP]
  entrypoint:
    - setpriv
    - --reuid=1654
    - --regid=1654
    - --clear-groups
    - --inh-caps=-all,+net_admin,+net_raw
    - --ambient-caps=+net_admin,+net_raw
    - --bounding-set=-all,+net_admin,+net_raw
    - nasgate
  command: [serve]
  stop_grace_period: 30s
  # NFS, SMB and portmap use their standard ports, which by default only root may bind.
  sysctls:
    net.ipv4.ip_unprivileged_port_start: "0"
  secrets: [nasgate]

x-control: &control
  NASGATE_CONTROL: etcd=http://172.30.77.11:2379,http://172.30.77.12:2379,http://172.30.77.13:2379


services:
  etcd1:
    <<: *etcd
    hostname: etcd1
    command:
      - etcd
      - --name=etcd1
      - --data-dir=/etcd
      - --listen-peer-urls=http://0.0.0.0:2380
      - --initial-advertise-peer-urls=http://172.30.77.11:2380
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://172.30.77.11:2379
      - --initial-cluster=etcd1=http://172.30.77.11:2380,etcd2=http://172.30.77.12:2380,etcd3=http://172.30.77.13:2380
      - --initial-cluster-token=nasgate
      - --auto-compaction-retention=1h
    volumes: [etcd1:/etcd]
    networks:
      nasgate: {ipv4_address: 172.30.77.11}

  etcd2:
    <<: *etcd
    hostname: etcd2
    command:
      - etcd
      - --name=etcd2
      - --data-dir=/etcd
      - --listen-peer-urls=http://0.0.0.0:2380
      - --initial-advertise-peer-urls=http://172.30.77.12:2380
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://172.30.77.12:2379
      - --initial-cluster=etcd1=http://172.30.77.11:2380,etcd2=http://172.30.77.12:2380,etcd3=http://172.30.77.13:2380
      - --initial-cluster-token=nasgate
      - --auto-compaction-retention=1h
    volumes: [etcd2:/etcd]
    networks:
      nasgate: {ipv4_address: 172.30.77.12}

  etcd3:
    <<: *etcd
    hostname: etcd3
    command:
      - etcd
      - --name=etcd3
      - --data-dir=/etcd
      - --listen-peer-urls=http://0.0.0.0:2380
      - --initial-advertise-peer-urls=http://172.30.77.13:2380
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://172.30.77.13:2379
      - --initial-cluster=etcd1=http://172.30.77.11:2380,etcd2=http://172.30.77.12:2380,etcd3=http://172.30.77.13:2380
      - --initial-cluster-token=nasgate
      - --auto-compaction-retention=1h
    volumes: [etcd3:/etcd]
    networks:
      nasgate: {ipv4_address: 172.30.77.13}

  node1:
    <<: *node
    hostname: node1
    environment:
      <<: *control
      NASGATE_ID: n1
      NASGATE_LISTEN: 172.30.77.21:7001
      NASGATE_METRICS_PORT: "9464"
    volumes: [node1:/var/lib/nasgate]
    networks:
      nasgate: {ipv4_address: 172.30.77.21}

  node2:
    <<: *node
    hostname: node2
    environment:
      <<: *control
      NASGATE_ID: n2
      NASGATE_LISTEN: 172.30.77.22:7001
      NASGATE_METRICS_PORT: "9464"
    volumes: [node2:/var/lib/nasgate]
    networks:
      nasgate: {ipv4_address: 172.30.77.22}

  node3:
    <<: *node
    hostname: node3
    environment:
      <<: *control
      NASGATE_ID: n3
      NASGATE_LISTEN: 172.30.77.23:7001
      NASGATE_METRICS_PORT: "9464"
    volumes: [node3:/var/lib/nasgate]
    networks:
      nasgate: {ipv4_address: 172.30.77.23}

  gateway1:
    <<: *gateway
    hostname: gateway1
    environment:
      <<: *control
      NASGATE_ID: gw1
      NASGATE_LISTEN: 0.0.0.0
      NASGATE_METRICS_PORT: "9464"
      NASGATE_PORTMAP: "true"
      NASGATE_SMB_PORT: "445"
      NASGATE_READY_PORT: "9000"
      NASGATE_ADDRESS: files=172.30.77.50/24@eth0
    volumes: [gateway1:/var/lib/nasgate]
    networks:
      nasgate: {ipv4_address: 172.30.77.31}

  gateway2:
    <<: *gateway
    hostname: gateway2
    environment:
      <<: *control
      NASGATE_ID: gw2
      NASGATE_LISTEN: 0.0.0.0
      NASGATE_METRICS_PORT: "9464"
      NASGATE_PORTMAP: "true"
      NASGATE_SMB_PORT: "445"
      NASGATE_READY_PORT: "9000"
      NASGATE_ADDRESS: files=172.30.77.50/24@eth0
    volumes: [gateway2:/var/lib/nasgate]
    networks:
      nasgate: {ipv4_address: 172.30.77.32}

  client:
    <<: *careful
    image: ${CLIENT_IMAGE:-nasgate-client:latest}
    build: client
    hostname: client
    stop_grace_period: 1s
    networks:
      nasgate: {ipv4_address: 172.30.77.60}

  prometheus:
    <<: *careful
    image: ${PROMETHEUS_IMAGE:-docker.io/prom/prometheus:v3.5.0}
    hostname: prometheus
    entrypoint: [prometheus]
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus, --storage.tsdb.retention.time=15d]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus
    ports: ["127.0.0.1:9090:9090"]
    networks:
      nasgate: {ipv4_address: 172.30.77.70}

networks:
  nasgate:
    ipam:
      config: [{subnet: 172.30.77.0/24}]

volumes:
  etcd1:
  etcd2:
  etcd3:
  node1:
  node2:
  node3:
  gateway1:
  gateway2:
  prometheus:

# 32 bytes as hex, mode 0400, owned by user 1654:
#   install -m 0400 -o 1654 -g 1654 <(openssl rand -hex 32) secret
secrets:
  nasgate:
    file: ${NASGATE_SECRET:-./secret}
