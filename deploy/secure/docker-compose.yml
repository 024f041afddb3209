# Three nodes with SASL_SSL for clients, TLS between nodes, and ACLs, at localhost:9092, 9093 and
# 9094 (override the ports with TRIMARAN_PORT_1 … _3).
# From other containers on this network: trimaran-1:29092,trimaran-2:29092,trimaran-3:29092, with
# the same credentials.
# The console is at http://localhost:19001 to 19003, on this machine only (override the ports with
# TRIMARAN_CONSOLE_PORT_1 … _3).
# The schema registry gets a free host port unless you set TRIMARAN_REGISTRY_PORT_1 … _3, so that a
# port conflict cannot stop the cluster. Other containers use https://trimaran-1:8081.
# All ports are published on loopback. For Kafka clients on other machines, set
# TRIMARAN_BIND_ADDRESS=0.0.0.0 and TRIMARAN_ADVERTISED_HOST to the name that they connect to.
#
#   docker-compose -f deploy/secure/docker-compose.yml up -d --build    # Compose 1.29 or newer
#   npx trimaran topics create orders --partitions 6 --replication-factor 3                # as admin
#   npx trimaran produce orders --command-config deploy/secure/secrets/alice.properties
#   docker-compose -f deploy/secure/docker-compose.yml down     # -v also deletes data and secrets
#
# The first start generates certificates and passwords. Client files are written to secrets/, next
# to this file.

x-image: &image # docker-compose 1 builds only missing images, so each release has its own tag.
  image: trimaran:0.8.0
  # The image is built locally and is not published.
  pull_policy: never
  restart: 'no'

x-node: &node
  <<: *image
  # This file defines the initial users, with SCRAM keys instead of passwords.
  command: start --config /etc/trimaran/secrets/server.properties
  depends_on:
    secrets:
      condition: service_completed_successfully
  # Closing many logs takes minutes. A node aborts its own shutdown after 30 s without progress.
  stop_grace_period: 600s
  healthcheck:
    test: ['CMD', '/opt/trimaran/health.sh', '/healthz']
    interval: 1s
    timeout: 2s
    start_period: 20s
    retries: 5

# `trimaran` on the host authenticates with this file.
x-labels: &labels
  trimaran.client.properties: secrets/admin.properties

x-environment: &environment
  CLUSTER_ID: TNwgLQHNrAImM-P4uZzViA
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@trimaran-1:19093,2@trimaran-2:19093,3@trimaran-3:19093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_LISTENERS: EXTERNAL://:9092,INTERNAL://:29092,CONTROLLER://:19093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: EXTERNAL:SASL_SSL,INTERNAL:SASL_SSL,CONTROLLER:SSL
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  # Nodes authenticate each other with this shared certificate.
  KAFKA_SSL_KEYSTORE_TYPE: PEM
  KAFKA_SSL_KEYSTORE_LOCATION: /etc/trimaran/secrets/node.pem
  KAFKA_SSL_TRUSTSTORE_TYPE: PEM
  KAFKA_SSL_TRUSTSTORE_LOCATION: /etc/trimaran/secrets/ca.pem
  KAFKA_LISTENER_NAME_CONTROLLER_SSL_CLIENT_AUTH: required
  KAFKA_SASL_ENABLED_MECHANISMS: SCRAM-SHA-512
  KAFKA_AUTHORIZER_CLASS_NAME: org.apache.kafka.metadata.authorizer.StandardAuthorizer
  KAFKA_SUPER_USERS: User:admin
  # Applied only at the first start. Change them later with kafka-acls.sh or trimaran.
  KAFKA_INITIAL_ACLS: |
    ALLOW User:alice ALL Topic:*
    ALLOW User:alice ALL Group:*
    ALLOW User:alice ALL TransactionalId:*
    ALLOW User:bob READ Topic:*
    ALLOW User:bob READ Group:*
  KAFKA_SCHEMA_REGISTRY_LISTENER: https://0.0.0.0:8081
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
  KAFKA_GROUP_STREAMS_INITIAL_REBALANCE_DELAY_MS: 0
  # If true, data-loss faults can be injected from inside the container (docs/testing/chaos.md). For
  # tests only.
  KAFKA_TEST_FAULTS: ${TRIMARAN_TEST_FAULTS:-false}
  # For `docker exec trimaran-secure-1 trimaran … --command-config
  # /etc/trimaran/secrets/admin.properties`.
  TRIMARAN_BOOTSTRAP_SERVER: trimaran-1:29092,trimaran-2:29092,trimaran-3:29092
  TRIMARAN_REGISTRY_URL: https://trimaran-1:8081,https://trimaran-2:8081,https://trimaran-3:8081

services:
  secrets:
    <<: *image
    # Compose 2 rebuilds the image on every `up`.
    pull_policy: build
    build:
      context: ../..
      dockerfile: deploy/Dockerfile
    entrypoint: sh /host/make-secrets.sh
    command: --host trimaran-1 --host trimaran-2 --host trimaran-3 --host ${TRIMARAN_ADVERTISED_HOST:-localhost} --user admin --user alice --user bob
    network_mode: none
    healthcheck:
      disable: true
    volumes:
      - secrets:/etc/trimaran
      - .:/host:z

  trimaran-1:
    <<: *node
    container_name: trimaran-secure-1
    hostname: trimaran-1
    labels:
      <<: *labels
      trimaran.node.id: '1'
    environment:
      <<: *environment
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: EXTERNAL://${TRIMARAN_ADVERTISED_HOST:-localhost}:${TRIMARAN_PORT_1:-9092},INTERNAL://trimaran-1:29092
      TRIMARAN_CONSOLE_URL: http://localhost:${TRIMARAN_CONSOLE_PORT_1:-19001}
    ports:
      - '${TRIMARAN_BIND_ADDRESS:-127.0.0.1}:${TRIMARAN_PORT_1:-9092}:9092'
      - '127.0.0.1:${TRIMARAN_CONSOLE_PORT_1:-19001}:8080'
      - '${TRIMARAN_BIND_ADDRESS:-127.0.0.1}:${TRIMARAN_REGISTRY_PORT_1:-}:8081'
    volumes:
      - trimaran-1:/var/lib/trimaran
      - secrets:/etc/trimaran:ro

  trimaran-2:
    <<: *node
    container_name: trimaran-secure-2
    hostname: trimaran-2
    labels:
      <<: *labels
      trimaran.node.id: '2'
    environment:
      <<: *environment
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: EXTERNAL://${TRIMARAN_ADVERTISED_HOST:-localhost}:${TRIMARAN_PORT_2:-9093},INTERNAL://trimaran-2:29092
      TRIMARAN_CONSOLE_URL: http://localhost:${TRIMARAN_CONSOLE_PORT_2:-19002}
    ports:
      - '${TRIMARAN_BIND_ADDRESS:-127.0.0.1}:${TRIMARAN_PORT_2:-9093}:9092'
      - '127.0.0.1:${TRIMARAN_CONSOLE_PORT_2:-19002}:8080'
      - '${TRIMARAN_BIND_ADDRESS:-127.0.0.1}:${TRIMARAN_REGISTRY_PORT_2:-}:8081'
    volumes:
      - trimaran-2:/var/lib/trimaran
      - secrets:/etc/trimaran:ro

  trimaran-3:
    <<: *node
    container_name: trimaran-secure-3
    hostname: trimaran-3
    labels:
      <<: *labels
      trimaran.node.id: '3'
    environment:
      <<: *environment
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: EXTERNAL://${TRIMARAN_ADVERTISED_HOST:-localhost}:${TRIMARAN_PORT_3:-9094},INTERNAL://trimaran-3:29092
      TRIMARAN_CONSOLE_URL: http://localhost:${TRIMARAN_CONSOLE_PORT_3:-19003}
    ports:
      - '${TRIMARAN_BIND_ADDRESS:-127.0.0.1}:${TRIMARAN_PORT_3:-9094}:9092'
      - '127.0.0.1:${TRIMARAN_CONSOLE_PORT_3:-19003}:8080'
      - '${TRIMARAN_BIND_ADDRESS:-127.0.0.1}:${TRIMARAN_REGISTRY_PORT_3:-}:8081'
    volumes:
      - trimaran-3:/var/lib/trimaran
      - secrets:/etc/trimaran:ro

volumes:
  secrets:
  trimaran-1:
  trimaran-2:
  trimaran-3:
