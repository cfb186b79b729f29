#!/usr/bin/env bash
# Deploys this application to Docker Compose with the Aspire CLI, using locally built images. Data and passwords must survive a
# redeployment with a changed setting, a resize, a failed deployment, and 'aspire destroy'.
#   tests/suites/containers/check-deploy.sh [ASPIRE_CLI]      by default, the CLI is installed in a temporary directory
set -euo pipefail
cd "$(dirname "$0")/../../.."
. scripts/prerequisites.sh
. tests/suites/containers/compose.sh

# The application itself may be running on its default port.
port=15190
topologies=(master-replica sentinel cluster raft)
settings=("--ApiPort=$port" --Images:api=apiservice-test:local --Topologies:raft:Image=raftnode-test --Topologies:raft:Tag=local
  "--Workloads:Defaults:RuntimeImage=$runtime_image")
for topology in master-replica sentinel cluster; do
  settings+=("--Topologies:$topology:Image=redis-topologies-test" "--Topologies:$topology:Tag=7.0")
done
target=--Deployment:Target=compose
changed=--Topologies:Defaults:Configuration:maxmemory=123456789
larger=(--Topologies:{master-replica,sentinel}:Replicas=3 --Topologies:cluster:Masters=4 --Topologies:raft:Nodes=5)

need_dotnet
# A private ASPIRE_HOME keeps this check away from the user's own deployment state.
export ASPIRE_HOME=$work/aspire ASPIRE_CLI_TELEMETRY_OPTOUT=1 ASPIRE_VERSION_CHECK_DISABLED=true features__updateNotificationsEnabled=false
cli=${1:-$work/tools/aspire}
version=$(sed -n 's|.*Aspire.AppHost.Sdk/\([^"]*\)".*|\1|p' AppHost/AppHost.csproj)
[ $# -gt 0 ] || dotnet tool install Aspire.Cli --version "$version" --tool-path "$work/tools" --verbosity quiet >/dev/null
dotnet build AppHost -p:RunAnalyzers=false --disable-build-servers >"$work/log" 2>&1 || { cat "$work/log" >&2 && fail 'The build failed.'; }
tests/suites/containers/build-image.sh redis-topologies-test:7.0
tests/suites/containers/build-node-images.sh
docker image inspect raftnode-test:local apiservice-test:local >/dev/null 2>&1 || tests/suites/containers/build-project-images.sh RaftNode ApiService

# aspire 'COMMAND [OPTION...]' [SETTING...]: 'aspire destroy' takes no arguments for the AppHost, so it gets environment variables.
aspire() {
  local arguments=(-- "${settings[@]}" "${@:2}") variables=()
  if [[ $1 = destroy* ]]; then
    mapfile -t variables < <(printf '%s\n' "${arguments[@]:1}" | sed -e 's/^--//' -e ':key' -e 's/^\([^=:]*\):/\1__/' -e 't key')
    arguments=()
  fi
  # shellcheck disable=SC2086 # Each word is an argument.
  (cd "$work" && env "${variables[@]}" "$cli" $1 --apphost "$repository/AppHost/AppHost.csproj" --no-build --non-interactive --nologo \
    --output-path "$work" "${arguments[@]}") >"$work/log" 2>&1 </dev/null
  local status=$?
  cat "$work/log" >>"$work/all-logs"
  return $status
}

# expect DESCRIPTION COMMAND...: unlike check, this doesn't retry, because a finished deployment must already be healthy.
expect() {
  local began=$SECONDS
  "${@:2}" >/dev/null || explain "check failed: $1"
  printf 'aspire deploy: %s (%s s)\n' "$1" "$((SECONDS - began))"
}

# fails_with TEXT ARGUMENT...: succeeds if the CLI fails and prints TEXT. TEXT must be one word, because the CLI wraps long lines.
fails_with() { ! aspire "${@:2}" && grep --quiet --fixed-strings -- "$1" "$work/log"; }

api() { curl --fail --silent --max-time 10 --header "$(key_header)" "http://127.0.0.1:$port/$1" "${@:2}"; }
write() { api "$1/cache" --json "{\"key\":\"$2\",\"value\":\"$2 of $1\"}"; }
reads() { api "$1/cache?key=$2" | grep --quiet "\"value\":\"$2 of $1\""; }
all() { for topology in "${topologies[@]}"; do "$1" "$topology" "$2" || return; done; }
containers() { docker ps --all --filter "label=com.docker.compose.project=$COMPOSE_PROJECT_NAME" "$@"; }
has_healthy_nodes() { [ "$(containers --quiet --filter health=healthy --filter label=redis-topologies.protocol | wc -l)" = "$1" ]; }
has_no_containers() { [ -z "$(containers --quiet)" ]; }
has_changed_setting() { compose exec -T "$1" sh -c 'REDISCLI_AUTH=$REDIS_PASSWORD redis-cli config get maxmemory' | grep --quiet 123456789; }
# reports 'HOST COMMAND...' LINE: succeeds if a server's reply contains the line. The RaftNode image has no redis-cli.
reports() {
  local password
  password=$(sed -n "s/^$(tr '[:lower:]' '[:upper:]' <<<"${1%%-*}")_PASSWORD=//p" "$work/compose/.env")
  compose exec -T cluster-1 sh -c "read -r REDISCLI_AUTH; export REDISCLI_AUTH; redis-cli -h $1" <<<"$password" | tr -d '\r' | grep -qx "$2"
}
many() { for key in {1..40}; do all "$1" "key$key" || return; done; }
logs_no_secret() { ! sed -n 's/^[A-Z_]*_\(PASSWORD\|SECRET\)=//p' "$work/compose/.env" | grep --quiet --fixed-strings --file=- "$work/all-logs"; }

mkdir "$work/compose"
echo 'SENTINEL_PASSWORD=ChosenByTheUser' >"$work/compose/.env"
prepare

expect 'it fails without a target' fails_with Deployment:Target deploy
expect 'the first deployment succeeds' aspire deploy $target
expect 'all nodes are healthy' has_healthy_nodes 18
expect 'each topology accepts a write' all write first
expect "the user's password is kept" grep --quiet --line-regexp SENTINEL_PASSWORD=ChosenByTheUser "$work/compose/.env"
cp "$work/compose/.env" "$work/first.env"

rm -r "$ASPIRE_HOME/deployments"
# Simulate the container that is left behind when a resource is removed from the AppHost. It has no health check.
leftover=$(docker create --label "com.docker.compose.project=$COMPOSE_PROJECT_NAME" --label com.docker.compose.oneoff=False \
  --label com.docker.compose.service=leftover redis-topologies-test:7.0)
trap 'docker rm "$leftover" >/dev/null 2>&1 || true; clean_up' EXIT
expect 'a changed setting is deployed without the saved state' aspire deploy $target $changed
expect 'a leftover container is reported' grep --quiet leftover "$work/log"
expect 'the leftover container is not removed' docker rm "$leftover"
expect 'all nodes are healthy again' has_healthy_nodes 18
expect 'the nodes have the setting' has_changed_setting cluster-6
check 'each topology has its data' all reads first

expect 'each topology accepts 40 keys' many write
expect 'the topologies grow' aspire deploy $target $changed "${larger[@]}"
expect 'the new nodes are healthy' has_healthy_nodes 24
expect 'the cluster has four shards' reports 'cluster-1 cluster info' cluster_size:4
expect 'the Raft group has five voters' reports 'raft-1 raft.info' raft_num_voting_nodes:5
expect 'the topologies shrink' aspire deploy $target $changed
expect 'the removed nodes are gone' has_healthy_nodes 18
expect 'the cluster has forgotten them' reports 'cluster-1 cluster info' cluster_known_nodes:6
expect 'the Raft group has three voters' reports 'raft-1 raft.info' raft_num_voting_nodes:3
check 'each topology has the 40 keys' many reads

expect 'a node that keeps exiting fails the deployment' \
  fails_with no-such-setting deploy $target $changed --Topologies:cluster:Configuration:no-such-setting=1
expect 'the other nodes were left running' has_changed_setting cluster-2
expect 'one of them is restarted' compose restart cluster-2
check 'it starts with its old settings' has_changed_setting cluster-2
expect 'the next deployment repairs the node' aspire deploy $target $changed

expect 'the application is destroyed' aspire 'destroy --yes' $target
expect 'no container remains' has_no_containers
expect 'a second destroy fails' fails_with Nothing 'destroy --yes' $target
expect "another AppHost can't take the volumes" fails_with Deployment:Id deploy $target --Deployment:Id=other
expect 'the application is deployed again' aspire deploy $target $changed
check 'each topology still has its data' all reads first
expect 'no password has changed' cmp "$work/first.env" "$work/compose/.env"
expect 'no log contains a password' logs_no_secret
