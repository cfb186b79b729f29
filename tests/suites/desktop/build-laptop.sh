#!/usr/bin/env bash
# Builds the file system of the stand-in laptop and its container images, from Debian's and conda-forge's packages.
#   build-laptop.sh DIRECTORY      Parts that already exist are kept.
set -euo pipefail
. "$(dirname "$0")/../../../scripts/prerequisites.sh"
. "$repository/scripts/current-servers.sh"
[ "$(id -u)" = 0 ] || fail 'The stand-in laptop requires root.'
[ -n "${CURRENT_REDIS_SERVER-}" ] && [ -n "${CURRENT_VALKEY_SERVER-}" ] || fail 'The stand-in laptop requires micromamba.'
install mmdebstrap mmdebstrap
mkdir -p "$1/images"
directory=$(realpath "$1")

# bootstrap ROOT VARIANT PACKAGES
bootstrap() {
  rm -rf --one-file-system "$1"
  unshare --mount mmdebstrap --quiet --variant="$2" --include="$3" --dpkgopt=force-unsafe-io \
    --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
    trixie "$1"
}

# image NAME VARIANT PACKAGES CUSTOMIZE: builds images/NAME.tar. The function CUSTOMIZE receives the root directory.
image() {
  local link root=$directory/$1-root archive=$directory/images/$1.tar
  [ ! -e "$archive" ] || return 0
  printf 'Building the %s image\n' "$1"
  bootstrap "$root" "$2" "$3"
  for link in bin lib lib64; do [ -e "$root/$link" ] || ln -s "usr/$link" "$root/$link"; done
  "$4" "$root"
  tar -C "$root" -cf "$archive.part" . && mv "$archive.part" "$archive"
  rm -rf --one-file-system "$root"
}

# Like the official Redis image: minimal Debian, with the server in /usr/local/bin.
add_redis() {
  cp -L "$(dirname "$CURRENT_REDIS_SERVER")"/redis-{server,cli} "$1/usr/local/bin"
  mkdir "$1/data"
}

# Like the Alpine variant of the Valkey image: BusyBox is the only program besides the server. Unlike Alpine, it uses glibc.
add_valkey() {
  local name
  mkdir -p "$1"/{data,usr/local/bin}
  for name in server cli; do
    cp -L "$(dirname "$CURRENT_VALKEY_SERVER")/valkey-$name" "$1/usr/local/bin"
    ln -s "valkey-$name" "$1/usr/local/bin/redis-$name"
  done
  chroot "$1" /usr/bin/busybox --install -s /usr/bin
}

image redis minbase libssl3t64 add_redis
image valkey extract busybox-static,libc6,libssl3t64 add_valkey
image node extract nodejs true
"$repository/tests/suites/containers/build-node-images.sh" --archive
cp -u "$repository/artifacts/images/runtime.tar" "$directory/images"

if [ ! -e "$directory/root/built" ]; then
  printf 'Building the laptop\n'
  engines=podman,podman-remote,crun,netavark,aardvark-dns,slirp4netns,passt,uidmap,nftables,iptables,docker.io,docker-cli,rootlesskit
  bootstrap "$directory/root" minbase "$engines,iproute2,libicu76,openssl,ca-certificates,curl,jq,procps,lsof,systemd"
  # laptop.sh puts only one engine's command on the PATH.
  chroot "$directory/root" sh -ec 'useradd --create-home --uid 1500 --shell /bin/bash dev
    echo dev:200000:65536 | tee /etc/subuid >/etc/subgid
    mkdir /opt/engines
    mv /usr/bin/podman /usr/bin/podman-remote /usr/bin/docker /opt/engines
    touch /built'
fi
