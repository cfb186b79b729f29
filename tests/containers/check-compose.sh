#!/usr/bin/env bash
# Publishes this application for Docker Compose and starts it as docs/reference/deployment.md says, from images that are built here. What was written
# through the API is there when the master of each topology has been killed, and when all containers have been removed and made anew.
set -euo pipefail
cd "$(dirname "$0")/../.."
. scripts/prerequisites.sh
. tests/containers/compose.sh

# Not that of the application itself, which may run beside this.
port=15180
topologies=(master-replica sentinel cluster raft)

need_dotnet
[ -f AppHost/bin/Release/net10.0/AppHost.dll ] || build AppHost

api() { curl --fail --silent --max-time 5 "http://127.0.0.1:$port/$1" "${@:2}"; }
write() { api "$1/cache" --json "{\"key\":\"$2\",\"value\":\"$2 of $1\"}"; }
reads() { api "$1/cache?key=$2" | grep --quiet "\"value\":\"$2 of $1\""; }
all() { for topology in "${topologies[@]}"; do "$1" "$topology" "$2" || return; done; }

# The container of the master, whom clients know by its name or by its address.
master_of() {
  local host
  host=$(api "$1/cache?key=first" | sed 's/.*"master":"\([^":]*\):.*/\1/')
  docker ps --quiet --filter "label=com.docker.compose.project=$COMPOSE_PROJECT_NAME" |
    xargs docker inspect --format '{{.Id}} {{index .Config.Labels "com.docker.compose.service"}} {{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' |
    awk -v host="$host" '$2 == host || $3 == host { print $1 }' | grep .
}

tests/containers/build-image.sh redis-topologies-test:7.0
tests/containers/build-project-images.sh RaftNode ApiService
redis=()
for topology in master-replica sentinel cluster; do redis+=("--Topologies:$topology:Image=redis-topologies-test" "--Topologies:$topology:Tag=7.0"); done
(cd AppHost && dotnet bin/Release/net10.0/AppHost.dll --publisher compose --output-path "$work" --ApiPort=$port --Images:api=apiservice-test:local \
  "${redis[@]}" --Topologies:raft:Image=raftnode-test --Topologies:raft:Tag=local) >"$work/log" 2>&1 || { cat "$work/log" >&2 && fail 'The application cannot be published.'; }

prepare
start
check 'all topologies serve the API' api health
check 'each takes a key' all write first
for topology in "${topologies[@]}"; do
  master=$(master_of "$topology") || fail "$topology: no container is the master that the API names"
  docker kill "$master" >/dev/null
  check "$topology has its data without its master" reads "$topology" first
  docker start "$master" >/dev/null
  check "$topology takes a key after that" write "$topology" second
done
check 'all topologies are whole again' api health

compose down >"$work/log" 2>&1 || explain 'the application does not end'
start
check 'all topologies are whole in new containers' api health
check 'each has its data there' all reads second
