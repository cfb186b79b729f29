#!/usr/bin/env bash
# Runs container tests of the built Hosting.Tests project on a private Docker engine. .ci/run starts this script in a new network
# namespace, so that the engine can't change the machine's firewall or reach a registry. Run 'build-image.sh --archive' first.
#   TEST_REDIS_IMAGE=NAME:TAG unshare --net tests/suites/containers/check-offline.sh FILTER
set -uo pipefail
cd "$(dirname "$0")/../../.." || exit 1
. scripts/prerequisites.sh
. scripts/report.sh
. scripts/container-engine.sh

results=$(mktemp -d)
trap 'stop_container_engine; rm -rf "$results"' EXIT

# Reports the tests as skipped if the machine is unable to run containers. Any other problem is a failure.
give_up() {
  skip "This machine can't run containers: $1" 'the container tests of Hosting.Tests'
  exit 0
}

ip link set lo up && start_private_engine || give_up 'the Docker engine failed to start'
tests/suites/containers/build-image.sh || exit 1
docker run --rm "$TEST_REDIS_IMAGE" true || give_up 'the Docker engine failed to start a container'
docker run --rm "$TEST_REDIS_IMAGE" redis-server --version || exit 1
# Starting a container takes more CPU time than starting a process, so run fewer tests at once.
scripts/test-project.sh "$results" tests/Hosting.Tests --filter "$1" -- xUnit.MaxParallelThreads=2
