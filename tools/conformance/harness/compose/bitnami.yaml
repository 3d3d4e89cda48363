# In the manner of Bitnami's image: its variables, paths and users, and an init container.
services:
  kafka:
    image: milena-dev
    user: '1001'
    ports: ['127.0.0.1:9092:9094']
    volumes: ['data:/bitnami']
    environment:
      KAFKA_CFG_NODE_ID: 0
      KAFKA_CFG_PROCESS_ROLES: controller,broker
      KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: 0@kafka:9093
      KAFKA_CFG_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CFG_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093,EXTERNAL://:9094
      KAFKA_CFG_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092,EXTERNAL://127.0.0.1:9092
      KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,EXTERNAL:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT
      KAFKA_CFG_AUTO_CREATE_TOPICS_ENABLE: 'false'
      KAFKA_CLIENT_USERS: alice
      KAFKA_CLIENT_PASSWORDS: alice-secret
    healthcheck:
      test: /opt/bitnami/kafka/bin/kafka-broker-api-versions.sh --bootstrap-server localhost:9092
      interval: 1s
      timeout: 60s
  init:
    image: milena-dev
    depends_on: { kafka: { condition: service_healthy } }
    command: kafka-topics.sh --create --if-not-exists --topic orders --bootstrap-server kafka:9092
volumes:
  data:
