#!/usr/bin/env bash
# Replaces the large assemblies in the output of built test projects with ReadyToRun images. The tests start hundreds of servers, and each
# would otherwise JIT-compile the same methods. The build output of the product projects isn't changed.
#   scripts/compile-ahead.sh PROJECT_DIRECTORY...
set -euo pipefail
cd "$(dirname "$0")/.."

cache=tests/support/TestServers/obj/ahead
compiler=$(dotnet msbuild Hosting -getProperty:AheadCompiler)
references=()
for framework in Microsoft.NETCore.App Microsoft.AspNetCore.App; do
  references+=(-r "$(dotnet --list-runtimes | sed -n "s|^$framework \(11\.[^ ]*\) \[\(.*\)\]|\2/\1|p" | tail -n 1)/*.dll")
done

image_of() { printf '%s/%s' "$cache" "$(cksum <"$1" | tr ' ' -)"; }

mkdir -p "$cache"
find "$cache" -type f -mtime +0 -delete
find "${@/%//bin/Release}" -name RaftNode.Engine.dll -o -name RedisLib.dll -o -name RedisLib.Resp.dll | while read -r assembly; do
  # Skip an assembly that is already a ReadyToRun image from an earlier run.
  ! grep -qaP 'RTR\x00' "$assembly" || continue
  image=$(image_of "$assembly")
  if [ ! -f "$image" ]; then
    "$compiler" "$assembly" -O -o "$image.new" -r "$(dirname "$assembly")/*.dll" "${references[@]}" >/dev/null
    mv "$image.new" "$image"
  fi
  cp --remove-destination "$image" "$assembly"
done
