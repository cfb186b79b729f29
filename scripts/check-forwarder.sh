#!/usr/bin/env bash
# Rebuilds both forwarder executables, and checks that the committed ones are identical.
# The build installs its compiler with micromamba, unless ZIG names one. If neither is available, the check fails.
set -euo pipefail
cd "$(dirname "$0")/.."
native=Hosting/Network/Containers/Native
output=$(mktemp -d)
trap 'rm -rf "$output"' EXIT

$native/build.sh "$output"
status=0
for name in forwarder-x64 forwarder-arm64; do
  if cmp --silent "$output/$name" $native/$name; then
    echo "$name matches its source."
  else
    echo "$name doesn't match its source. Run $native/build.sh, and commit the result." >&2
    status=1
  fi
done
exit $status
