#!/usr/bin/env bash
# Builds the RaftNode image from its Dockerfile and checks that the container requires a password, responds, becomes healthy, runs as a
# non-root user, serves metrics, saves its data on shutdown and loads it again on restart.
#   check-raftnode-image.sh [IMAGE]    checks an existing image instead of building one
set -euo pipefail
cd "$(dirname "$0")/../../.."
. scripts/prerequisites.sh

image=${1:-raftnode-test:local}
container=raftnode-test-$$

clean_up() {
  docker rm --force --volumes "$container" >/dev/null 2>&1 || true
  docker volume rm --force "$container" >/dev/null 2>&1 || true
}
trap clean_up EXIT

install redis-cli redis-tools
install curl curl

# check DESCRIPTION COMMAND...: retries the command for up to 60 seconds. On timeout, prints the container's log and exits.
check() {
  local what=$1 deadline=$((SECONDS + 60))
  shift
  until "$@" >/dev/null 2>&1; do
    if [ $SECONDS -ge $deadline ]; then
      docker logs "$container" >&2 || true
      fail "RaftNode image: check failed: $what"
    fi
    sleep 0.2
  done
  printf 'RaftNode in a container: %s\n' "$what"
}

run() {
  docker run --pull never --detach --name "$container" --publish 127.0.0.1::6379 --publish 127.0.0.1::9180 --volume "$container:/data" \
    "$image" "$@" >/dev/null
}

port() { docker port "$container" "$1" | head -n 1 | sed 's/.*://'; }
ask() { [ "$(redis-cli -p "$(port 6379)" "${@:2}")" = "$1" ]; }
is_healthy() { [ "$(docker inspect --format '{{.State.Health.Status}}' "$container")" = healthy ]; }
is_nobody_special() { [ "$(docker exec "$container" id -u)" = 999 ]; }
has_metrics() { curl --fail --silent "http://127.0.0.1:$(port 9180)/metrics" | grep --quiet '^raftnode_clients_connected '; }
has_ended_well() { [ "$(docker inspect --format '{{.State.ExitCode}}' "$container")" = 0 ]; }
asks_for_password() { docker logs "$container" 2>&1 | grep --quiet 'Pass --requirepass'; }
has_saved() { docker logs "$container" 2>&1 | grep --quiet 'DB saved on disk'; }

[ $# -gt 0 ] || tests/suites/containers/build-project-images.sh RaftNode

run --protected-mode no
check "it doesn't start without a password" asks_for_password
docker rm --force "$container" >/dev/null
run --require-credentials no
check 'it replies to PING' ask PONG PING
check 'it runs as a non-root user' is_nobody_special
check 'it is healthy' is_healthy
check 'it serves metrics' has_metrics
check 'it accepts a write' ask OK SET kept yes
docker stop --time 20 "$container" >/dev/null
check 'it shuts down cleanly' has_ended_well
check 'it saves its data on shutdown' has_saved
docker rm "$container" >/dev/null
run --requirepass secret
check 'it reloads its data and applies command-line settings' ask yes -a secret --no-auth-warning GET kept
check 'it is healthy with a password' is_healthy
