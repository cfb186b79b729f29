#!/usr/bin/env bash
# Compiles forwarder.c for x64 and Arm64. The executables are committed, so that building the packages needs only the .NET SDK.
#   build.sh [DIRECTORY]    writes the executables to DIRECTORY instead of this one
# The output is reproducible with the pinned version of Zig, whose C compiler includes the musl C library for both processors.
set -euo pipefail
source=$(cd "$(dirname "$0")" && pwd)
output=$(realpath "${1:-$source}")
zig_version=0.15.2

zig=${ZIG:-${XDG_CACHE_HOME:-$HOME/.cache}/redis-topologies/zig-$zig_version/bin/zig}
if [ -z "${ZIG-}" ] && [ ! -x "$zig" ] && command -v micromamba >/dev/null; then
  micromamba create --quiet --yes --prefix "${zig%/bin/zig}" --channel conda-forge "zig=$zig_version" >/dev/null
fi
if [ "$("$zig" version 2>/dev/null)" != $zig_version ]; then
  echo "build.sh requires Zig $zig_version. Install micromamba, or set ZIG to the path of the compiler." >&2
  exit 1
fi

cd "$source"
for target in x64:x86_64 arm64:aarch64; do
  "$zig" cc -target "${target#*:}-linux-musl" -std=c17 -Os -s -static -Wall -Wextra -Werror -fstack-protector-strong \
    -DSOURCE_HASH="\"$(sha256sum forwarder.c | cut -d' ' -f1)\"" -o "$output/forwarder-${target%:*}" forwarder.c
done
