#!/usr/bin/env bash
# Loads the release's RaftNode image, and runs it with the checks of the containers suite.
set -euo pipefail
. "$(dirname "$0")/common.sh"
. scripts/container-engine.sh
need_built image
trap stop_container_engine EXIT
start_container_engine || exit 1

rm -f "$output/image.tested"
docker load --quiet --input "$output/image/raftnode.tar"
tests/suites/containers/check-raftnode-image.sh "$image"
checksums image >"$output/image.tested"
