#!/usr/bin/env bash
# Builds the test images without a container engine or a registry, and imports them into the running test cluster.
#   build-images.sh [IMAGE...]   the images are redis, runtime, curl, exporter, raftnode and api; the default is all of them
# The raftnode and api images contain the existing Release builds from SOURCE (default: this repository) and are tagged APP_TAG (default:
# local). The other images are stand-ins for the official ones, with the same programs and default users. Only the upgrade scenario
# needs curl, for the pods of version 0.7.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
. "$here/../../../scripts/prerequisites.sh"
. "$here/lib/packages.sh"

source=${SOURCE:-$repository}
tag=${APP_TAG:-local}
path='"PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"'
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

load_image() { "$here/cluster/cluster.sh" load-image "$@" && echo "Loaded $1"; }

# copy_libraries DIRECTORY PROGRAM: copies the shared libraries that a program needs into an image directory.
copy_libraries() { ldd "$2" | grep -o '/[^ ]*' | xargs cp --dereference --parents --target-directory "$1"; }

create_debian() {
  install mmdebstrap mmdebstrap
  mmdebstrap --quiet --variant=essential --include=mawk,openssl,libstdc++6 bookworm "$1"
  rm -rf "$1"/usr/share/{doc,man,locale,info} "$1"/var/{cache,lib}/apt "${1:?}"/dev/*
  echo 'redis:x:999:999::/data:/bin/sh' >>"$1/etc/passwd"
  mkdir "$1/data" && chown 999:999 "$1/data"
}

create_redis() {
  micromamba create --quiet --yes --prefix "$work/redis" --channel conda-forge redis-server=8.8
  mkdir -p "$1"/usr/local/{bin,lib}
  cp -a "$work"/redis/bin/redis-{server,sentinel,cli,check-aof,check-rdb} "$1/usr/local/bin"
  cp -a "$work"/redis/lib/lib{ssl,crypto}.so* "$1/usr/local/lib"
}

create_curl() {
  install curl curl
  mkdir -p "$1"/{bin,usr/bin,etc} && mkdir -m 1777 "$1/tmp"
  cp "$(debian_package busybox-static)/bin/busybox" "$1/bin"
  for applet in $("$1/bin/busybox" --list); do [ -e "$1/bin/$applet" ] || ln -s busybox "$1/bin/$applet"; done
  cp /usr/bin/curl "$1/usr/bin"
  copy_libraries "$1" /usr/bin/curl
}

create_exporter() {
  cp "$(debian_package prometheus-redis-exporter)/usr/bin/prometheus-redis-exporter" "$1/redis_exporter"
  copy_libraries "$1" "$1/redis_exporter"
}

create_dotnet() {
  local root
  root=$(dirname "$(readlink -f "$(command -v dotnet)")")
  mkdir -p "$1/usr/share/dotnet"
  cp -a "$root"/{dotnet,host,shared} "$1/usr/share/dotnet"
}

dotnet_layer() { cached "dotnet-runtime-$(dotnet --version)" create_dotnet; }

# load_app IMAGE PROJECT CONFIG
load_app() {
  local output=$source/$2/bin/Release/net11.0
  [ -x "$output/$2" ] || fail "$output/$2 doesn't exist. Build $2 in the Release configuration first."
  mkdir "$work/$1" && cp -r "$output/." "$work/$1/app"
  [ ! -e "$source/$2/container.conf" ] || cp "$source/$2/container.conf" "$work/$1/app"
  chmod -R a+rX "$work/$1"
  load_image "$1:$tag" "{\"User\":\"999:999\",\"Env\":[$path,\"DOTNET_ROOT=/usr/share/dotnet\",\"HTTP_PORTS=8080\"],$3}" \
    "$(cached debian create_debian)" "$(dotnet_layer)" "$work/$1"
}

[ $# -gt 0 ] || set -- redis runtime curl exporter raftnode api
for image in "$@"; do
  case $image in
    redis)
      load_image redis:local "{\"Env\":[$path],\"WorkingDir\":\"/data\",\"Cmd\":[\"redis-server\"]}" \
        "$(cached debian create_debian)" "$(cached redis create_redis)"
      ;;
    runtime) load_image runtime:local "{\"Env\":[$path]}" "$(cached debian create_debian)" "$(dotnet_layer)" ;;
    curl) load_image curl:local "{\"User\":\"100:101\",\"Env\":[$path],\"Cmd\":[\"curl\"]}" "$(cached curl create_curl)" ;;
    exporter) load_image exporter:local '{"User":"59000:59000","Entrypoint":["/redis_exporter"]}' "$(cached exporter create_exporter)" ;;
    raftnode) load_app raftnode RaftNode '"WorkingDir":"/data","Entrypoint":["/app/RaftNode","/app/container.conf"]' ;;
    api) load_app api ApiService '"WorkingDir":"/app","Entrypoint":["/app/ApiService"]' ;;
    *) fail "Unknown image '$image'. Use redis, runtime, curl, exporter, raftnode or api." ;;
  esac
done
