# In the manner of confluentinc/cp-kafka: a controller and two brokers, and an init container that waits with cub.
x-node: &node
  CLUSTER_ID: MkU3OEVBNTcwNTJENDM2Qk
  KAFKA_CONTROLLER_QUORUM_VOTERS: 9@controller:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
  KAFKA_AUTO_CREATE_TOPICS_ENABLE: 'false'
x-broker: &broker
  image: milena-dev
  healthcheck: { test: nc -z localhost 29092, interval: 1s, retries: 100 }
services:
  controller:
    image: milena-dev
    volumes: ['controller:/var/lib/kafka/data']
    environment:
      <<: *node
      KAFKA_NODE_ID: 9
      KAFKA_PROCESS_ROLES: controller
      KAFKA_LISTENERS: CONTROLLER://controller:9093
  kafka:
    <<: *broker
    ports: ['127.0.0.1:9092:9092']
    volumes: ['first:/var/lib/kafka/data']
    environment:
      <<: *node
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:29092,PLAINTEXT_HOST://127.0.0.1:9092
  second:
    <<: *broker
    ports: ['127.0.0.1:9192:9192']
    volumes: ['second:/var/lib/kafka/data']
    environment:
      <<: *node
      KAFKA_NODE_ID: 2
      KAFKA_PROCESS_ROLES: broker
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://second:29092,PLAINTEXT_HOST://127.0.0.1:9192
  init:
    image: milena-dev
    command:
      - bash
      - -ec
      - |
        cub kafka-ready -b kafka:29092 2 60
        kafka-topics --create --if-not-exists --topic orders --replication-factor 2 --bootstrap-server kafka:29092
volumes:
  controller:
  first:
  second:
