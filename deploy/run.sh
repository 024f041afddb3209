#!/bin/sh
# Replaces the start scripts of other Kafka images, for compose files that call them.
exec trimaran container "$@"
