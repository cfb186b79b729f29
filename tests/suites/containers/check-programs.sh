#!/usr/bin/env bash
# Runs the application in tests/Hosting.Tests/Publishing/EveryMethod.cs from its recorded Compose files. Hosting.Tests verifies that the
# recorded files match the published output. The files are converted to CRLF line endings first, as on Windows.
set -euo pipefail
cd "$(dirname "$0")/../../.."
. scripts/prerequisites.sh
. tests/suites/containers/compose.sh

recorded=tests/Hosting.Tests/Publishing/Recorded
export API_IMAGE=apiservice-test:local WEB_IMAGE=apiservice-test:local BUILT_IMAGE=redis-topologies-test:7.0

# expand_sources BASELINE: prints the published file, by replacing each '# <source NAME>' line with the file that it stands for.
expand_sources() {
  local line marker='^# <source (.+)>$'
  while IFS= read -r line; do
    if [[ $line =~ $marker ]]; then cat "$(find Hosting -name "${BASH_REMATCH[1]}" -print -quit)"; else printf '%s\n' "$line"; fi
  done <"$1"
}

# The recorded script of a node omits the agent.
print_agent() {
  sed 's/^/#runtime /' NodeAgent/bin/Release/net11.0/NodeAgent.runtimeconfig.json
  printf '\n#agent %s\n' "$(gzip -c NodeAgent/bin/Release/net11.0/NodeAgent.dll | base64 -w0)"
}

tests/suites/containers/build-image.sh $BUILT_IMAGE
tests/suites/containers/build-node-images.sh
docker image inspect $API_IMAGE >/dev/null 2>&1 || tests/suites/containers/build-project-images.sh ApiService
mkdir -p "$work/compose/nodes"
cp $recorded/compose-of-every-method/{docker-compose.yaml,.env} "$work/compose"
sed -i 's|nodes/<omitted>/|nodes/|' "$work/compose/docker-compose.yaml"
{ expand_sources $recorded/compose-of-every-method/pair.sh | grep -v '^#agent ' && print_agent; } >"$work/compose/nodes/pair.sh"
expand_sources $recorded/scripts/_runtime.sh >"$work/compose/nodes/_runtime.sh"
prepare
key=key-$(openssl rand -hex 16)
access="{ environment: { Access__Key: $key } }"
echo "services: { 0-node-runtime: { image: '$runtime_image' }, pair-2: { mem_limit: 1g }, api: $access, web: $access }" \
  >>"$work/compose/docker-compose.override.yaml"
sed -i 's/^[A-Z]/export &/' "$work/compose/.env"
sed -i 's/$/\r/' "$work/compose"/{.env,nodes/*.sh,docker-compose.yaml}
chmod a+r "$work/compose"/nodes/*.sh

prints() { [ "$("${@:2}")" = "$1" ]; }
store() { docker exec every-method-store "$@"; }
cache() { curl --fail --silent --max-time 5 --header "X-Api-Key: $key" "http://127.0.0.1:$1/master-replica/cache$2" "${@:3}"; }
reads() { cache "$1" '?key=first' | grep --quiet '"value":"written"'; }

start
check 'one replica of a project accepts a write' cache 15181 '' --json '{"key":"first","value":"written"}'
check 'the other replica has its own port' reads 15182
check 'the other project has its own port' reads 15183
check 'an additional endpoint has its own port' store bash -c 'exec 3<>"/dev/tcp/api/${API_ADMIN##*:}"'
check 'a container has its name, its alias and its arguments' prints PONG store redis-cli -h depot -p 6400 ping
check 'the job has written to the shared volume' prints seeded store cat /shared/note
check 'only the read-only mount of a volume rejects writes' store sh -c '! touch /shared/other && touch /again/other'
check 'a parameter has its default value' prints "it's #1" store printenv GREETING
check 'dollar signs are not interpolated' prints '$5 or $$6' store printenv PRICE
check 'a UDP port is published' docker port every-method-store 15181/udp
check 'the override file sets the memory limit of a node' prints $((1 << 30)) docker inspect --format '{{.HostConfig.Memory}}' "$(compose ps -q pair-2)"
