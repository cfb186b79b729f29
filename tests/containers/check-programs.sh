#!/usr/bin/env bash
# Starts the application of tests/Hosting.Tests/Publishing/EveryMethod.cs from its recorded files, which Hosting.Tests holds equal to the
# published ones. The files get the line ends of Windows first.
set -euo pipefail
cd "$(dirname "$0")/../.."
. scripts/prerequisites.sh
. tests/containers/compose.sh

recorded=tests/Hosting.Tests/Publishing/Recorded
export API_IMAGE=apiservice-test:local WEB_IMAGE=apiservice-test:local BUILT_IMAGE=redis-topologies-test:7.0

tests/containers/build-image.sh $BUILT_IMAGE
docker image inspect $API_IMAGE >/dev/null 2>&1 || tests/containers/build-project-images.sh ApiService
cp -r $recorded/compose-of-every-method "$work/compose"
cp $recorded/scripts/pair.sh "$work/compose"
prepare
echo 'services: { pair-2: { mem_limit: 1g } }' >>"$work/compose/docker-compose.override.yaml"
sed -i 's/^[A-Z]/export &/' "$work/compose/.env"
sed -i 's/$/\r/' "$work/compose"/{.env,pair.sh,docker-compose.yaml}
chmod a+r "$work/compose/pair.sh"

prints() { [ "$("${@:2}")" = "$1" ]; }
store() { docker exec every-method-store "$@"; }
cache() { curl --fail --silent --max-time 5 "http://127.0.0.1:$1/master-replica/cache$2" "${@:3}"; }
reads() { cache "$1" '?key=first' | grep --quiet '"value":"written"'; }

start
check 'a replica of one project takes a key' cache 15181 '' --json '{"key":"first","value":"written"}'
check 'the other replica has a port of its own' reads 15182
check 'the other project has a port of its own' reads 15183
check 'a further endpoint has a port of its own' store bash -c 'exec 3<>"/dev/tcp/api/${API_ADMIN##*:}"'
check 'a container has its name, its alias and its arguments' prints PONG store redis-cli -h depot -p 6400 ping
check 'the job has written to the shared volume' prints seeded store cat /shared/note
check 'a volume is read-only where it is mounted so' store sh -c '! touch /shared/other && touch /again/other'
check 'a parameter has its default' prints "it's #1" store printenv GREETING
check 'dollar signs stay text' prints '$5 or $$6' store printenv PRICE
check 'a UDP port is public' docker port every-method-store 15181/udp
check 'a node has the limit of the override file' prints $((1 << 30)) docker inspect --format '{{.HostConfig.Memory}}' "$(compose ps -q pair-2)"
