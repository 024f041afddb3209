# Three combined nodes. From the host: localhost:9092,localhost:9093,localhost:9094 (override the
# ports with TRIMARAN_PORT_1 … _3).
# From other containers on this network: trimaran-1:29092,trimaran-2:29092,trimaran-3:29092.
# The console is at http://localhost:19001 to 19003, on this machine only (override the ports with
# TRIMARAN_CONSOLE_PORT_1 … _3).
# The schema registry gets a free host port unless you set TRIMARAN_REGISTRY_PORT_1 … _3, so that a
# port conflict cannot stop the cluster. Other containers use http://trimaran-1:8081.
# All ports are published on loopback. For Kafka clients on other machines, set
# TRIMARAN_BIND_ADDRESS=0.0.0.0 and TRIMARAN_ADVERTISED_HOST to the name that they connect to.
#
#   docker-compose -f deploy/docker-compose.yml up -d --build
#   docker-compose -f deploy/docker-compose.yml down          # keeps the data; -v deletes it
#
# The docker-compose.yml in the repository root extends these services.

# Required by docker-compose before 1.27.
version: '3.7'

x-node: &node # docker-compose 1 builds only missing images, so each release has its own tag.
  image: trimaran:0.8.0
  restart: 'no'
  # Closing many logs takes minutes. A node aborts its own shutdown after 30 s without progress.
  stop_grace_period: 600s
  # A readiness check: healthy means that the node serves clients. The image's own check tests only
  # liveness, because some engines restart unhealthy containers.
  healthcheck:
    test: ['CMD', '/opt/trimaran/health.sh', '/healthz']
    interval: 1s
    timeout: 2s
    start_period: 20s
    retries: 5

x-environment: &environment
  CLUSTER_ID: 4L6g3nShT-eMCtK--X86sw
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@trimaran-1:19093,2@trimaran-2:19093,3@trimaran-3:19093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_LISTENERS: EXTERNAL://:9092,INTERNAL://:29092,CONTROLLER://:19093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: EXTERNAL:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_SCHEMA_REGISTRY_LISTENER: http://0.0.0.0:8081
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
  KAFKA_GROUP_STREAMS_INITIAL_REBALANCE_DELAY_MS: 0
  # The console needs no login, because anyone who can reach it can also reach the unauthenticated
  # Kafka ports.
  KAFKA_CONSOLE_ANONYMOUS_WRITE: 'true'
  # If true, data-loss faults can be injected from inside the container (docs/testing/chaos.md). For
  # tests only.
  KAFKA_TEST_FAULTS: ${TRIMARAN_TEST_FAULTS:-false}
  # For `docker exec trimaran-1 trimaran …`: the host's addresses do not work inside a container.
  TRIMARAN_BOOTSTRAP_SERVER: trimaran-1:29092,trimaran-2:29092,trimaran-3:29092

services:
  trimaran-1:
    <<: *node
    # Only one service builds the image, because concurrent builds of the same tag conflict.
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    container_name: trimaran-1
    hostname: trimaran-1
    # `trimaran cluster` and `trimaran chaos` act only on containers with this label. Its value is
    # the node id.
    labels:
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

  trimaran-2:
    <<: *node
    container_name: trimaran-2
    hostname: trimaran-2
    labels:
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

  trimaran-3:
    <<: *node
    container_name: trimaran-3
    hostname: trimaran-3
    labels:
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

volumes:
  trimaran-1:
  trimaran-2:
  trimaran-3:
