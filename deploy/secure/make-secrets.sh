#!/bin/sh
# Runs as root in the image before the nodes start. The secrets are generated once, stored in the
# volume, and deleted together with the data.
set -eu
secrets=/etc/trimaran/secrets
trimaran cluster secrets "$secrets" "$@"
# The nodes run as this user.
chown -R trimaran:trimaran "$secrets"

# Copy the client files to the host, owned by the owner of this script. The nodes' private key stays
# in the volume.
owner=$(stat -c %u:%g "$0")
copies=$(dirname "$0")/secrets
install -d -m 700 -o "${owner%:*}" -g "${owner#*:}" "$copies"
for file in "$secrets"/*; do
  case $file in */node.pem | */server.properties) continue ;; esac
  cmp -s "$file" "$copies/${file##*/}" || install -m 600 -o "${owner%:*}" -g "${owner#*:}" "$file" "$copies"
done
