#!/bin/sh
# Runs as root in the image, before the nodes. The volume has the originals: they are made once, and go with the data.
set -eu
secrets=/etc/trimaran/secrets
trimaran cluster secrets "$secrets" "$@"
# The nodes run as this user.
chown -R trimaran:trimaran "$secrets"

# Clients on the host get copies of their files, which belong to the owner of this script. The nodes' key stays in the volume.
owner=$(stat -c %u:%g "$0")
copies=$(dirname "$0")/secrets
install -d -m 700 -o "${owner%:*}" -g "${owner#*:}" "$copies"
for file in "$secrets"/*; do
  case $file in */node.pem | */server.properties) continue ;; esac
  cmp -s "$file" "$copies/${file##*/}" || install -m 600 -o "${owner%:*}" -g "${owner#*:}" "$file" "$copies"
done
