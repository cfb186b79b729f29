#!/usr/bin/env bash
# Publishes this application for Docker Compose and starts it with locally built images, as described in docs/reference/deployment.md.
# Checks that data written through the API survives killing each topology's master and recreating all containers. The cluster runs on
# an image that has no C library for the agent's runtime.
set -euo pipefail
cd "$(dirname "$0")/../../.."
. scripts/prerequisites.sh
. tests/suites/containers/compose.sh

# Avoid the default port, because the application itself may be running.
port=15180
topologies=(master-replica sentinel cluster raft)

need_dotnet
[ -f AppHost/bin/Release/net11.0/AppHost.dll ] || build AppHost

api() { curl --fail --silent --max-time 5 --header "$(key_header)" "http://127.0.0.1:$port/$1" "${@:2}"; }
write() { api "$1/cache" --json "{\"key\":\"$2\",\"value\":\"$2 of $1\"}"; }
reads() { api "$1/cache?key=$2" | grep --quiet "\"value\":\"$2 of $1\""; }
is_closed() { [ "$(curl --silent --max-time 5 --output /dev/null --write-out '%{http_code}' "http://127.0.0.1:$port/topologies")" = 401 ]; }
all() { for topology in "${topologies[@]}"; do "$1" "$topology" "$2" || return; done; }

# Prints the container ID of a topology's master. The API reports the master by either its service name or its IP address.
master_of() {
  local host
  host=$(api "$1/cache?key=first" | sed 's/.*"master":"\([^":]*\):.*/\1/')
  docker ps --quiet --filter "label=com.docker.compose.project=$COMPOSE_PROJECT_NAME" |
    xargs docker inspect --format '{{.Id}} {{index .Config.Labels "com.docker.compose.service"}} {{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' |
    awk -v host="$host" '$2 == host || $3 == host { print $1 }' | grep .
}

tests/suites/containers/build-image.sh redis-topologies-test:7.0
tests/suites/containers/build-node-images.sh
tests/suites/containers/build-project-images.sh RaftNode ApiService
redis=(--Topologies:{master-replica,sentinel,cluster}:Image=redis-topologies-test --Topologies:{master-replica,sentinel}:Tag=7.0
  --Topologies:cluster:Tag=7.0-busybox "--Workloads:Defaults:RuntimeImage=$runtime_image")
(cd AppHost && dotnet bin/Release/net11.0/AppHost.dll --publisher compose --output-path "$work" --ApiPort=$port --Images:api=apiservice-test:local \
  "${redis[@]}" --Topologies:raft:Image=raftnode-test --Topologies:raft:Tag=local) >"$work/log" 2>&1 || { cat "$work/log" >&2 && fail 'Failed to publish the application.'; }

prepare
start
check 'all topologies are healthy' api health
check 'the API rejects a caller without the key' is_closed
check 'each topology accepts a write' all write first
for topology in "${topologies[@]}"; do
  master=$(master_of "$topology") || fail "$topology: no container matches the master that the API reports"
  docker kill "$master" >/dev/null
  check "$topology keeps its data after its master is killed" reads "$topology" first
  docker start "$master" >/dev/null
  check "$topology accepts a write after the container restarts" write "$topology" second
done
check 'all topologies are healthy again' api health

compose down >"$work/log" 2>&1 || explain 'the application failed to stop'
start
check 'all topologies are healthy after the containers are recreated' api health
check 'each topology still has its data' all reads second
