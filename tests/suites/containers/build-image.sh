#!/usr/bin/env bash
# Builds a Redis image for the container tests from Debian's and conda-forge's packages, without pulling from a registry.
#   build-image.sh [NAME]      the default is $TEST_REDIS_IMAGE, which .ci/run sets, or redis-topologies-test:7.0
#   build-image.sh --archive   builds only the file system of the default image, which doesn't require a container engine
# The tag 7.0 gets Debian's Redis, and any other tag gets $CURRENT_REDIS_SERVER. The image matches the official one in the ways that the
# hosting package relies on: redis-server, redis-sentinel and redis-cli are on the PATH, the working directory is /data, and the default
# user is root.
set -euo pipefail
. "$(dirname "$0")/../../../scripts/prerequisites.sh"

name=${TEST_REDIS_IMAGE:-redis-topologies-test:7.0} imports=yes
if [ "${1-}" = --archive ]; then imports=no; else name=${1:-$name}; fi

# Nodes with an agent also need the stand-in for the .NET runtime image.
"$(dirname "$0")/build-node-images.sh" "${1-}"
[ $imports = no ] || ! docker image inspect "$name" >/dev/null 2>&1 || exit 0

archive=$repository/artifacts/images/redis-${name##*:}.tar
if [ ! "$archive" -nt "$0" ]; then
  [ "$(id -u)" -eq 0 ] || fail "build-image.sh requires root to unpack Debian packages."
  install mmdebstrap mmdebstrap
  add_server='ln -sf redis-server "$1"/usr/bin/redis-sentinel'
  [ "${name##*:}" = 7.0 ] ||
    add_server='cp -L "${CURRENT_REDIS_SERVER%/*}"/redis-server "${CURRENT_REDIS_SERVER%/*}"/redis-cli "$1"/usr/local/bin &&
      ln -s redis-server "$1"/usr/local/bin/redis-sentinel'
  mkdir -p "${archive%/*}"
  mmdebstrap --quiet --variant=minbase --format=tar --include=redis-server,redis-tools --dpkgopt=force-unsafe-io \
    --customize-hook='rm -rf "$1"/usr/share/doc "$1"/usr/share/man "$1"/usr/share/locale "$1"/var/cache/apt "$1"/var/lib/apt/lists' \
    --customize-hook="$add_server" --customize-hook='install -d -m 777 "$1"/data' bookworm "$archive.part"
  mv "$archive.part" "$archive"
fi
[ $imports = no ] || docker import --change 'WORKDIR /data' --change 'CMD ["redis-server"]' "$archive" "$name" >/dev/null
printf 'Built %s\n' "$name"
