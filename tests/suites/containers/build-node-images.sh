#!/usr/bin/env bash
# Builds two stand-in images for nodes with an agent, from Debian's packages and the local .NET runtime.
#   build-node-images.sh [--archive]    --archive builds only the file systems, which doesn't require a container engine
# localhost/dotnet-test-runtime:11.0 stands in for Microsoft's runtime image. redis-topologies-test:7.0-busybox stands in for an Alpine
# image of Redis: it has only BusyBox's tools, and no C library in the places where a program would look for one.
set -euo pipefail
. "$(dirname "$0")/../../../scripts/prerequisites.sh"

need_dotnet
mode=${1-}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

create_runtime() {
  local version
  install mmdebstrap mmdebstrap
  mmdebstrap --quiet --variant=essential --include=libssl3,libstdc++6 --dpkgopt=force-unsafe-io bookworm "$1"
  rm -rf "$1"/usr/share/{doc,man,locale,info} "$1"/var/{cache,lib}/apt
  version=$(dotnet --version)
  mkdir "$1/usr/share/dotnet"
  ln -s /usr/share/dotnet/dotnet "$1/usr/bin/dotnet"
  (cd "$(dirname "$(readlink -f "$(command -v dotnet)")")" &&
    cp -r --parents dotnet host shared/Microsoft.NETCore.App/"${version%%.*}".* "$1/usr/share/dotnet")
}

create_busybox() {
  local applet loader
  install redis-server redis-server
  (cd "$work" && apt-get download -qq busybox-static 2>/dev/null && dpkg-deb --extract busybox-static*.deb package)
  mkdir -p "$1"/{bin,etc,opt/redis,var} && mkdir -m 1777 "$1"/{tmp,var/tmp,data}
  cp "$work/package/bin/busybox" "$1/bin"
  for applet in $("$1/bin/busybox" --list); do [ -e "$1/bin/$applet" ] || ln -s busybox "$1/bin/$applet"; done
  ldd /usr/bin/redis-server | grep -o '/[^ ]*' | xargs cp --dereference --target-directory "$1/opt/redis" /usr/bin/redis-server
  loader=$(basename "$1"/opt/redis/ld-linux*)
  printf '#!/bin/sh\nexec /opt/redis/%s --library-path /opt/redis /opt/redis/redis-server "$@"\n' "$loader" >"$1/bin/redis-server"
  chmod +x "$1/bin/redis-server"
}

# build_image NAME KIND [IMPORT_OPTION...]
build_image() {
  local archive=$repository/artifacts/images/$2.tar
  [ "$mode" = --archive ] || ! docker image inspect "$1" >/dev/null 2>&1 || return 0
  if [ ! "$archive" -nt "$0" ]; then
    [ "$(id -u)" -eq 0 ] || fail 'build-node-images.sh requires root to unpack Debian packages.'
    "create_$2" "$work/$2"
    mkdir -p "${archive%/*}"
    tar --create --directory "$work/$2" --file "$archive.part" . && mv "$archive.part" "$archive"
  fi
  [ "$mode" = --archive ] || docker import "${@:3}" "$archive" "$1" >/dev/null
}

build_image localhost/dotnet-test-runtime:11.0 runtime
build_image redis-topologies-test:7.0-busybox busybox --change 'WORKDIR /data'
