#!/usr/bin/env bash
# Builds the RaftNode image for this machine's architecture, and saves it in artifacts/release/image.
#   scripts/release/build-image.sh [--local-bases]
# For a trial run without a registry, --local-bases builds stand-ins for the base images instead of pulling them (requires root).
set -euo pipefail
. "$(dirname "$0")/common.sh"
. scripts/container-engine.sh
[[ $* =~ ^(--local-bases)?$ ]] || fail 'Usage: scripts/release/build-image.sh [--local-bases]'
trap stop_container_engine EXIT
start_container_engine || exit 1

rm -rf "$output"/image{,.tested}
options=(--pull)
if [ $# -gt 0 ]; then
  export SDK_IMAGE=dotnet-release-sdk:local BASE_IMAGE=dotnet-release-base:local
  tests/suites/containers/build-project-images.sh --bases-only RaftNode
  options=(--build-arg SDK_IMAGE --build-arg BASE_IMAGE)
fi
[ -z "${GITHUB_REPOSITORY-}" ] || options+=(--label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY")
docker build --file RaftNode/Dockerfile --tag "$image" "${options[@]}" \
  --label "org.opencontainers.image.version=$version" --label "org.opencontainers.image.revision=$(git rev-parse HEAD)" .
mkdir -p "$output/image"
docker save "$image" >"$output/image/raftnode.tar"
echo "The image is in $output/image"
