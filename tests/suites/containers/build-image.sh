#!/usr/bin/env bash
# Builds the Redis image for the container tests from Debian packages, without pulling from a registry.
#   tests/suites/containers/build-image.sh [NAME]      the default is redis-topologies-test:7.0
# The image matches the official one in the ways that the hosting package relies on: redis-server, redis-sentinel and redis-cli are on the
# PATH, the working directory is /data, and the default user is root.
set -euo pipefail
. "$(dirname "$0")/../../../scripts/prerequisites.sh"

name=${1:-redis-topologies-test:7.0}
docker image inspect "$name" >/dev/null 2>&1 && exit 0

[ "$(id -u)" -eq 0 ] || fail "build-image.sh requires root to unpack Debian packages."
install mmdebstrap mmdebstrap

archive=$(mktemp --suffix=.tar)
trap 'rm -f "$archive"' EXIT
mmdebstrap --quiet --variant=minbase --include=redis-server,redis-tools \
  --customize-hook='rm -rf "$1"/usr/share/doc "$1"/usr/share/man "$1"/usr/share/locale "$1"/var/cache/apt "$1"/var/lib/apt/lists' \
  --customize-hook='ln -sf redis-server "$1"/usr/bin/redis-sentinel; install -d -m 777 "$1"/data' \
  bookworm "$archive"
docker import --change 'WORKDIR /data' --change 'CMD ["redis-server"]' "$archive" "$name" >/dev/null
printf 'Built %s\n' "$name"
