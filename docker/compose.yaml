# A complete cluster: 3 controllers, 3 brokers, the admin gateway, 2 ZooKeeper shims, a schema registry and Jaeger.
#   docker compose -p milena -f docker/compose.yaml up --build
# The cluster has no authentication, so all ports are published on 127.0.0.1 only.
#   kcat -b 127.0.0.1:9092 -L
#   grpcurl -plaintext 127.0.0.1:9644 list
#   curl http://127.0.0.1:8080/readyz
#   curl http://127.0.0.1:8081/subjects
#   zkCli.sh -server 127.0.0.1:2181,127.0.0.1:2281
#   http://127.0.0.1:8080 is the web console
#   http://127.0.0.1:16686 shows the traces
x-environment: &environment
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: controller-101:9093,controller-102:9093,controller-103:9093
  # The ports are published on loopback only. Before you expose them, follow docs/security/secure-a-cluster.md.
  KAFKA_ALLOW_UNAUTHENTICATED_NETWORK_ACCESS: 'true'
  KAFKA_MONITOR_LISTENERS: HTTP://:9404
  OTEL_EXPORTER_OTLP_ENDPOINT: http://jaeger:4317
  OTEL_EXPORTER_OTLP_PROTOCOL: grpc

# A node with an empty volume gets the cluster id from the quorum and formats the volume.
x-storage: &storage
  <<: *environment
  KAFKA_STORAGE_AUTO_FORMAT: 'true'
  # Controllers need these too: they create the topics, and track the replicas that may become leaders.
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2

x-service: &service
  restart: unless-stopped
  stop_grace_period: 15s
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']

x-controller: &controller
  <<: *service
  image: milena-controller-quorum
  build:
    context: ..
    dockerfile: docker/Dockerfile
    args: { APP: controller-quorum }

x-controller-environment: &controller-environment
  <<: *storage
  KAFKA_PROCESS_ROLES: controller
  # The controllers create a new cluster only if their volumes and those of the brokers are all empty.
  KAFKA_CONTROLLER_QUORUM_AUTO_BOOTSTRAP: 'true'
  KAFKA_CONTROLLER_QUORUM_AUTO_BOOTSTRAP_BROKERS: 1,2,3
  KAFKA_LISTENERS: CONTROLLER://:9093

x-broker: &broker
  <<: *service
  image: milena-broker
  # A broker syncs every partition before it exits, and gives up by itself after 30 seconds without progress.
  stop_grace_period: 900s
  build:
    context: ..
    dockerfile: docker/Dockerfile
    args: { APP: broker }
  # No depends_on: at the first start, the controllers become healthy only after they have heard from the brokers.

# Two client listeners: PLAINTEXT is advertised to clients in the Compose network, HOST to clients on this machine.
x-broker-environment: &broker-environment
  <<: *storage
  KAFKA_PROCESS_ROLES: broker
  KAFKA_LISTENERS: PLAINTEXT://:19092,HOST://:9092,INTERNAL://:9094
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 3
  KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 3

x-shim: &shim
  <<: *service
  image: milena-zookeeper-shim
  build:
    context: ..
    dockerfile: docker/Dockerfile
    args: { APP: zookeeper-shim }
  depends_on: &needs-controllers
    controller-101: { condition: service_healthy }
    controller-102: { condition: service_healthy }
    controller-103: { condition: service_healthy }

x-shim-environment: &shim-environment
  <<: *environment
  KAFKA_PROCESS_ROLES: zookeeper
  KAFKA_ZOOKEEPER_LISTENERS: ZOOKEEPER://:2181,GRPC://:9095

services:
  controller-101:
    <<: *controller
    environment:
      <<: *controller-environment
      KAFKA_NODE_ID: 101
      KAFKA_ADVERTISED_LISTENERS: CONTROLLER://controller-101:9093
    volumes: ['controller-101:/var/lib/milena']
  controller-102:
    <<: *controller
    environment:
      <<: *controller-environment
      KAFKA_NODE_ID: 102
      KAFKA_ADVERTISED_LISTENERS: CONTROLLER://controller-102:9093
    volumes: ['controller-102:/var/lib/milena']
  controller-103:
    <<: *controller
    environment:
      <<: *controller-environment
      KAFKA_NODE_ID: 103
      KAFKA_ADVERTISED_LISTENERS: CONTROLLER://controller-103:9093
    volumes: ['controller-103:/var/lib/milena']

  broker-1:
    <<: *broker
    environment:
      <<: *broker-environment
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://broker-1:19092,HOST://127.0.0.1:9092,INTERNAL://broker-1:9094
    ports: ['127.0.0.1:9092:9092', '127.0.0.1:9404:9404']
    volumes: ['broker-1:/var/lib/milena']
  broker-2:
    <<: *broker
    environment:
      <<: *broker-environment
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://broker-2:19092,HOST://127.0.0.1:9192,INTERNAL://broker-2:9094
    ports: ['127.0.0.1:9192:9092', '127.0.0.1:9504:9404']
    volumes: ['broker-2:/var/lib/milena']
  broker-3:
    <<: *broker
    environment:
      <<: *broker-environment
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://broker-3:19092,HOST://127.0.0.1:9292,INTERNAL://broker-3:9094
    ports: ['127.0.0.1:9292:9092', '127.0.0.1:9604:9404']
    volumes: ['broker-3:/var/lib/milena']

  gateway:
    <<: *service
    image: milena-admin-gateway
    build:
      context: ..
      dockerfile: docker/Dockerfile
      args: { APP: admin-gateway }
    depends_on: *needs-controllers
    environment:
      <<: *environment
      KAFKA_PROCESS_ROLES: gateway
      KAFKA_ADMIN_LISTENERS: GRPC://:9644,HTTP://:8080
      KAFKA_HTTP_ALLOWED_HOSTS: gateway
      KAFKA_ADMIN_TRACE_URL_TEMPLATE: 'http://127.0.0.1:16686/trace/{trace_id}'
    ports: ['127.0.0.1:9644:9644', '127.0.0.1:8080:8080']

  shim-301:
    <<: *shim
    environment:
      <<: *shim-environment
      KAFKA_HTTP_ALLOWED_HOSTS: shim-301
      # A shim without a node id is named `shim` in traces.
      OTEL_SERVICE_NAME: shim-301
    ports: ['127.0.0.1:2181:2181']
  shim-302:
    <<: *shim
    environment:
      <<: *shim-environment
      KAFKA_HTTP_ALLOWED_HOSTS: shim-302
      OTEL_SERVICE_NAME: shim-302
    ports: ['127.0.0.1:2281:2181']

  registry:
    <<: *service
    image: milena-schema-registry
    build:
      context: ..
      dockerfile: docker/Dockerfile
      args: { APP: schema-registry }
    depends_on: *needs-controllers
    environment:
      <<: *environment
      KAFKA_PROCESS_ROLES: registry
      KAFKA_SCHEMA_REGISTRY_LISTENERS: HTTP://:8081,GRPC://:9645
      KAFKA_SCHEMA_REGISTRY_ADVERTISED_HOST: registry
      KAFKA_SCHEMA_REGISTRY_TOPIC_REPLICATION_FACTOR: 3
    ports: ['127.0.0.1:8081:8081', '127.0.0.1:9645:9645']

  # Creates a topic and produces one record with acks=all, so that Jaeger has traces to show. Then it exits.
  first-traces:
    <<: *service
    image: milena-cli
    build:
      context: ..
      dockerfile: docker/Dockerfile
      args: { APP: cli }
    restart: 'no'
    healthcheck: { disable: true }
    depends_on:
      broker-1: { condition: service_healthy }
      broker-2: { condition: service_healthy }
      broker-3: { condition: service_healthy }
      jaeger: { condition: service_started }
    entrypoint: [tini, --, sh, -ec]
    command:
      - |
        milena topic create orders --if-not-exists --bootstrap-server broker-1:19092
        echo hello | milena produce orders --acks all --bootstrap-server broker-1:19092

  jaeger:
    image: jaegertracing/jaeger:${JAEGER_VERSION:-2.15.0}
    restart: unless-stopped
    ports: ['127.0.0.1:16686:16686']

  # `--profile monitoring` adds Prometheus (http://127.0.0.1:9090) and Grafana (http://127.0.0.1:3000).
  prometheus:
    profiles: [monitoring]
    image: prom/prometheus:${PROMETHEUS_VERSION:-v3.5.0}
    restart: unless-stopped
    command: [--config.file=/etc/prometheus/prometheus.yaml, --storage.tsdb.path=/prometheus]
    ports: ['127.0.0.1:9090:9090']
    volumes: ['./monitoring/prometheus:/etc/prometheus:ro']
  grafana:
    profiles: [monitoring]
    image: grafana/grafana:${GRAFANA_VERSION:-12.1.0}
    restart: unless-stopped
    # Anyone can view the dashboards. Password authentication is off, because the administrator has a default password.
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_AUTH_BASIC_ENABLED: 'false'
      GF_AUTH_DISABLE_LOGIN_FORM: 'true'
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/cluster.json
    ports: ['127.0.0.1:3000:3000']
    volumes:
      - ./monitoring/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./monitoring/grafana/dashboards:/etc/grafana/dashboards:ro

volumes:
  controller-101:
  controller-102:
  controller-103:
  broker-1:
  broker-2:
  broker-3:
