# Three nodes at localhost:9092, 9093 and 9094. Their settings are in deploy/docker-compose.yml.
# The console is at http://localhost:19001. All ports are published on loopback.
#
#   docker-compose up                  # or: docker compose up
#   npx trimaran topics create orders --partitions 6 --replication-factor 3
#   npx trimaran chaos run             # kills the leader again and again, and checks every record
#   docker-compose down                # the data stays; -v removes it

services:
  trimaran-1:
    extends:
      file: deploy/docker-compose.yml
      service: trimaran-1
    # The image is built here, and is in no registry.
    pull_policy: never
    # A person reads this log in the terminal.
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
