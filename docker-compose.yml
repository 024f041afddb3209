# Three nodes at localhost:9092, 9093 and 9094. Their settings are in deploy/docker-compose.yml.
# The console is at http://localhost:19001. All ports are published on loopback.
# For the schema registry at http://localhost:8081, set TRIMARAN_REGISTRY_PORT_1=8081.
#
#   docker-compose up --build          # or: docker compose up
#   npx trimaran topics create orders --partitions 6 --replication-factor 3
#   npx trimaran chaos run             # repeatedly kills the leader and checks every record
#   docker-compose down                # keeps the data; add -v to delete it

services:
  trimaran-1:
    extends:
      file: deploy/docker-compose.yml
      service: trimaran-1
    # The image is not published. Compose 2 rebuilds it on every `up`, for all three services.
    pull_policy: build
    # Use the human-readable log format for the terminal.
    environment: &environment
      KAFKA_LOG_FORMAT: text
  trimaran-2:
    extends:
      file: deploy/docker-compose.yml
      service: trimaran-2
    pull_policy: never
    environment: *environment
  trimaran-3:
    extends:
      file: deploy/docker-compose.yml
      service: trimaran-3
    pull_policy: never
    environment: *environment

volumes:
  trimaran-1:
  trimaran-2:
  trimaran-3:
