#!/usr/bin/env bash
# Checks that one added call moves an existing Aspire solution from AddRedis to a topology. The solution in upgrade/ has apps that use
# Aspire.StackExchange.Redis, Orleans, ioredis, node-redis and redis-py. Each app writes before, during and after a failover.
# check-packages.sh runs this script with the Aspire CLI of the same major version on the PATH.
# ASPIRE_CLIENT_VERSION sets the version of Aspire.StackExchange.Redis. The default is ASPIRE_VERSION.
#   tests/suites/packages/check-upgrade.sh FEED PACKAGE_VERSION ASPIRE_VERSION [SCENARIO...]      the default is all scenarios
set -euo pipefail
cd "$(dirname "$0")/../../.."
. scripts/prerequisites.sh
[ $# -ge 3 ] || fail 'Usage: check-upgrade.sh FEED PACKAGE_VERSION ASPIRE_VERSION [SCENARIO...]'
feed=$1 version=$2 aspire=$3
shift 3
[ $# -gt 0 ] || set -- sentinel replication raft tls direct-raft cluster display

need_dotnet
has aspire || fail "The Aspire CLI is missing: install it with 'dotnet tool install --global Aspire.Cli --version $aspire'."
install redis-server redis-server
install curl curl
install jq jq
need_node
/usr/bin/python3 -c 'import redis' 2>/dev/null || install 'the Python package redis' python3-redis
export NO_COLOR=1 ASPIRE_CLI_TELEMETRY_OPTOUT=1 ASPIRE_VERSION_CHECK_DISABLED=true features__updateNotificationsEnabled=false

# The time allowed for a topology and its apps to start, in seconds. Aspire 17 builds the apps during this time.
start_timeout=300
# The longest time that an app may be unable to write because of a failover, in seconds.
max_outage=30

apps=(api silo ioredis node-redis redis-py)
declare -A urls
work=$(mktemp -d)
solution=$work/solution
apphost= writers=()

stop_processes() {
  local process
  for process in "${writers[@]}" $apphost; do
    kill "$process" 2>/dev/null && wait "$process" || true
  done
  apphost= writers=()
}
trap 'stop_processes; rm -rf "$work"' EXIT

cli() { timeout 120 aspire "$@" --apphost "$solution/AppHost/AppHost.csproj" --non-interactive --nologo; }

fail_with_logs() {
  grep -v -i 'health \?check' "$work/log" | tail -n 20 >&2 || true
  local app
  for app in "${apps[@]}"; do
    cli logs "$app" --tail 200 2>/dev/null | grep -E 'Exception|Error' | tail -n 5 >&2 || true
  done
  fail "$name: failed: $*"
}

# wait_for SECONDS DESCRIPTION COMMAND...: repeats the command until it succeeds, and leaves its output in $work/attempt.
wait_for() {
  local deadline=$((SECONDS + $1))
  until "${@:3}" >"$work/attempt" 2>"$work/errors"; do
    kill -0 "$apphost" 2>/dev/null || fail_with_logs "the AppHost exited while waiting for $2."
    [ $SECONDS -lt $deadline ] || fail_with_logs "timed out waiting for $2. $(head -q -c 1000 "$work/attempt" "$work/errors")"
    sleep 1
  done
}

# query FILTER: applies a jq filter to the array of the AppHost's resources. Fails if the result is false, null or empty.
query() { cli describe --format json | jq --exit-status --raw-output --null-input "input.resources | $1"; }

# Prints the names of the primaries on one line. Only a cluster has more than one.
primaries() {
  query 'map(select(.state == "Running" and (.properties["redis.role"] | IN("master", "leader"))) | .displayName)
    | select(length > 0) | sort | join(" ")'
}

primary_is_not() { local current && current=$(primaries) && [ "$current" != "$1" ] && printf '%s' "$current"; }

request() { curl --silent --show-error --fail-with-body --max-time $max_outage --request "$1" "${urls[$2]}/$3" 2>&1; }

put() { request PUT "$1" "$1-$2/value-$2"; }

expect_value() {
  local value
  value=$(request GET "$1" "$1-$2") && [ "$value" = "value-$2" ] || fail_with_logs "$1 read '${value:0:500}' instead of 'value-$2'."
}

now() { printf '%s' $((${EPOCHREALTIME/[.,]/} / 1000)); }

create_solution() {
  cp -r tests/suites/packages/upgrade "$solution"
  cat >"$solution/nuget.config" <<CONFIG
<configuration>
  <packageSources><add key="redis-topologies" value="$feed" /></packageSources>
</configuration>
CONFIG
  cat >"$solution/Versions.props" <<PROPS
<Project>
  <PropertyGroup>
    <AspireVersion>$aspire</AspireVersion>
    <AspireClientVersion>${ASPIRE_CLIENT_VERSION:-$aspire}</AspireClientVersion>
    <TopologiesVersion>$version</TopologiesVersion>
  </PropertyGroup>
</Project>
PROPS
  if [ "${aspire%%.*}" -ge 17 ]; then
    sed -i '/<Sdk /d' "$solution/AppHost/AppHost.csproj"
    sed -i 's/AddProject(/AddDotnetProject(/' "$solution/AppHost/Program.cs"
  else
    sed -i "/<Sdk /s/Version=\"[^\"]*\"/Version=\"$aspire\"/" "$solution/AppHost/AppHost.csproj"
  fi
  cp "$solution/AppHost/Program.cs" "$work/Program.cs"
  (cd "$solution/node" && npm install --ignore-scripts --no-audit --no-fund >/dev/null)
  # A plain AddRedis needs a container engine, so the original solution is only built.
  build "$solution/Upgrade.slnx"
}

# start EXPRESSION: runs the solution with the expression in place of AddRedis("cache"), and waits until the topology is healthy.
start() {
  name="$1 on Aspire $aspire"
  printf '%s\n' "$name"
  sed "s|AddRedis(\"cache\")|$1|" "$work/Program.cs" >"$solution/AppHost/Program.cs"
  build "$solution/AppHost/AppHost.csproj" >"$work/log" || fail "$(cat "$work/log")"
  (cd "$solution/AppHost" && exec dotnet bin/Release/net11.0/AppHost.dll) >"$work/log" 2>&1 &
  apphost=$!
  wait_for $start_timeout 'a healthy topology' query 'any(.displayName == "cache" and .healthStatus == "Healthy")'
}

# Prints the address of an app.
url_of() { query "first(.[] | select(.displayName == \"$1\") | .urls[] | select(.name == \"http\") | .url)"; }

# Waits for the apps and has each write ten keys, which is enough to reach every primary of a cluster.
write_initial_keys() {
  local app key
  for app in "${apps[@]}"; do
    wait_for $start_timeout "the address of $app" url_of "$app"
    urls[$app]=$(<"$work/attempt")
    wait_for $start_timeout "the first write of $app" put "$app" first
    for key in {1..10}; do
      put "$app" "$key" >"$work/attempt" || fail_with_logs "$app could not write: $(head -c 500 "$work/attempt")"
    done
  done
}

# keep_writing APP EVENT: writes until three writes in a row have succeeded after the failover, and prints the longest gap between two
# successes. One isn't enough, because a client that knows no primary sends scripts to each server in turn.
keep_writing() {
  local last longest=0 errors=0 first_error= count=0 streak=0 is_over reply gap
  last=$(now)
  while :; do
    [ -e "$work/failed-over" ] && is_over=yes || is_over=no
    count=$((count + 1))
    if reply=$(put "$1" "$2-$count"); then
      gap=$(($(now) - last))
      last=$((last + gap)) longest=$((gap > longest ? gap : longest))
      [ $is_over = no ] || streak=$((streak + 1))
      [ $streak -lt 3 ] || break
    else
      streak=0 errors=$((errors + 1)) first_error=${first_error:-$(head -n 2 <<<"${reply:0:200}" | tr '\n' ' ')}
    fi
    if [ $(($(now) - last)) -gt $((max_outage * 1000)) ]; then
      printf 'no successful write for %s s: %s\n' $max_outage "${reply:0:500}"
      return 1
    fi
    sleep 0.2
  done
  printf 'longest gap %5d ms, %d failed writes%s\n' $longest $errors "${first_error:+: $first_error}"
  [ $longest -le $((max_outage * 1000)) ]
}

# survive fail-over|kill: runs the command on the topology or its primary while all apps write, and then checks their data.
survive() {
  local event=$1 before target=cache app index key failed=
  wait_for 60 'a primary' primaries
  before=$(<"$work/attempt")
  [ "$event" = fail-over ] || target=$before
  rm -f "$work/failed-over"
  for app in "${apps[@]}"; do
    keep_writing "$app" "$event" >"$work/$app.result" &
    writers+=($!)
  done
  cli resource "$target" "$event" >"$work/attempt" 2>&1 || fail_with_logs "aspire resource $target $event: $(<"$work/attempt")"
  wait_for 60 'a new primary' primary_is_not "$before"
  touch "$work/failed-over"
  printf '  %s: %s -> %s\n' "$event" "$before" "$(<"$work/attempt")"
  for index in "${!apps[@]}"; do
    wait "${writers[index]}" || failed+=" ${apps[index]}"
    printf '    %-10s %s\n' "${apps[index]}" "$(<"$work/${apps[index]}.result")"
  done
  writers=()
  [ -z "$failed" ] || fail_with_logs "these apps did not recover within $max_outage s:$failed."
  for app in "${apps[@]}"; do
    put "$app" "after-$event" >"$work/attempt" || fail_with_logs "$app could not write again: $(head -c 500 "$work/attempt")"
    for key in {1..10} "after-$event"; do
      expect_value "$app" "$key"
    done
  done
  # After a kill, the former primary is still down.
  wait_for $max_outage 'a healthy api' request GET api health
}

# check EXPRESSION EVENT...: starts the solution with the expression, writes the initial keys and then triggers each event.
check() {
  local event
  start "$1"
  write_initial_keys
  for event in "${@:2}"; do
    survive "$event"
  done
}

# cluster_snippet N: prints the Nth code block of the Cluster section in the docs.
cluster_snippet() {
  awk -v wanted="$1" '/^## / { section = /Cluster/ } section && /^```/ { inside = !inside; block += inside; next }
    inside && block == wanted' docs/reference/other-clients.md
}

check_cluster() {
  { cluster_snippet 1 && echo 'export { redis };'; } >"$solution/node/ioredis.mjs"
  { cluster_snippet 2 && echo 'export { redis };'; } >"$solution/node/node-redis.mjs"
  cluster_snippet 3 >"$solution/python/client.py"
  check 'AddRedis("cache").WithCluster()' fail-over
  cp -r tests/suites/packages/upgrade/{node,python} "$solution"
}

# These methods were added in Aspire 17. They must reach the topology whether they come before or after the upgrade.
check_display() {
  local calls='WithDisplayOrder(7).WithResourceTypeDisplayName("Session store").WithTags("hot").WithTrait("team", "web")' expression
  for expression in "$calls.WithRaft()" "WithRaft().$calls"; do
    start "AddRedis(\"cache\").$expression"
    wait_for 15 'the display settings' query '.[] | select(.displayName == "cache") | [.. | scalars | tostring] as $values
      | ["7", "Session store", "hot", "web"] - $values == []'
    stop_processes
  done
}

name="The original solution on Aspire $aspire"
create_solution
for scenario in "$@"; do
  case $scenario in
    sentinel) check 'AddRedis("cache").WithSentinel()' fail-over kill ;;
    replication) check 'AddRedis("cache").WithReplication()' fail-over ;;
    raft) check 'AddRedis("cache").WithRaft()' fail-over kill ;;
    tls) check 'AddRedis("cache").WithSentinel(t => t.WithTls())' fail-over ;;
    direct-raft) check 'AddRedisRaft("cache")' fail-over ;;
    cluster) check_cluster ;;
    display) [ "${aspire%%.*}" -lt 17 ] || check_display ;;
    *) fail "Unknown scenario: $scenario" ;;
  esac
  stop_processes
done
printf 'Upgrading AddRedis on Aspire %s: passed\n' "$aspire"
