#!/usr/bin/env bash
# Runs the Redis 7.0.15 test suite against RaftNode, both as standalone servers that the suite starts and as the leader of a three-node Raft
# group. All servers listen on the loopback address. The last line of output is 'N passed, N failed'.
#   tests/suites/redis/run.sh                         downloads the suite from Debian and runs all units in units.txt
#   tests/suites/redis/run.sh --suite DIR             uses the suite in an existing Redis source tree
#   tests/suites/redis/run.sh --on group unit/expire  runs the specified units against a Raft group ('alone': standalone servers)
#   tests/suites/redis/run.sh --on outer unit/wait    tests replication with redis-server; RaftNode is the first server of each test
#   tests/suites/redis/run.sh --on inner unit/wait    the reverse; redis-server is the first server, and the others are RaftNode
#   tests/suites/redis/run.sh --only /PATTERN UNIT    runs only the tests whose names match
#   tests/suites/redis/run.sh --listed                runs the known failures in not-expected.txt and reports any that now pass
set -uo pipefail
here=$(cd "$(dirname "$0")" && pwd)
. "$here/../../../scripts/prerequisites.sh"

# The timeout for a single test, in seconds. It exceeds the duration of the slowest test on a busy machine.
test_seconds=120

# The port range for the servers. The tests run sequentially.
first_port=29600
ports=200

suite='' places=(alone outer inner group) units=() only=() is_listed=no
while [ $# -gt 0 ]; do
  case $1 in
    --suite) suite=$(cd "$2" && pwd) && shift ;;
    --on) places=("$2") && shift ;;
    --only) only+=(--only "$2") && shift ;;
    --listed) is_listed=yes ;;
    -*) fail "run.sh: unknown option $1 (options: --suite DIR, --on alone|outer|inner|group, --only NAME, --listed)" ;;
    *) units+=("$1") ;;
  esac
  shift
done
[ ${#units[@]} -gt 0 ] || mapfile -t units < <(grep -v '^#' "$here/units.txt")

need_dotnet
install tclsh tcl
install redis-cli redis-tools
install redis-server redis-server
# Set RAFTNODE to test a different RaftNode executable, for example to compare two builds.
server=${RAFTNODE:-$repository/RaftNode/bin/Release/net10.0/RaftNode}
[ -n "${RAFTNODE:-}" ] || build "$repository/RaftNode/RaftNode.csproj" || exit 1

folder=$(mktemp -d)
members=()
clean_up() {
  # Suppress the shell's "Killed" messages.
  exec 2>/dev/null
  # Kill any servers that are still running, for example after an interrupted run. Check the working directory in case a PID was reused.
  local process
  for process in "${members[@]}" $(cat "$folder/servers" 2>/dev/null); do
    [[ $(readlink "/proc/$process/cwd") == "$folder"* ]] && kill -KILL "$process"
  done
  wait
  rm -rf "$folder"
}
trap clean_up EXIT

[ -n "$suite" ] || { "$here/download.sh" "$folder/source" && suite=$folder/source; } || exit 1
cp -r "$suite/tests" "$suite/runtest" "$folder"
mkdir "$folder/src"
ln -s "$(command -v redis-cli)" "$(command -v redis-benchmark)" "$(command -v redis-check-aof)" "$folder/src"

# The suite starts this wrapper as redis-server. It waits for a "PID:" log line before it connects, and reads the last log line to find out
# why a server exited. The wrapper therefore inserts a PID line before RaftNode's Ready or Failed event.
cat >"$folder/src/redis-server" <<END
#!/bin/bash
echo \$\$ >>"$folder/servers"
[ "\$PLACE" = alone ] || [ "\$PLACE" = "\$NESTING" ] || exec "$(command -v redis-server)" "\$@"
exec "$server" "\$@" > >(sed -u "s/^.*\"event\":\"\(Ready\|Failed\)\"/ PID: \$\$\\n&/")
END
chmod +x "$folder/src/redis-server"

# These commands tune redis-server's internal list encoding and would abort the whole unit. Replace them, so that the other tests run.
sed -i -E 's/(r config set|config_set|config_get_set) list-compress-depth [^]]*|r debug quicklist-packed-threshold .*/r echo OK/' "$folder"/tests/unit/type/list*.tcl

# Tag the blocks that enable the append-only file, so that they're skipped on a Raft group. A group rejects that setting, which would abort
# the rest of the unit.
sed -i '/appendonly yes/s/needs:debug/needs:debug needs:save/' "$folder"/tests/unit/type/stream*.tcl

# Remove only the MIGRATE assertions from this test. It can't be skipped, because it sets up the ACL user for the tests that follow.
sed -i '/DRYRUN command-test MIGRATE/d' "$folder/tests/unit/acl-v2.tcl"

# RaftNode has no Lua debugger. This command is outside any test, so its failure would abort the unit.
sed -i '/^    r script debug sync$/d' "$folder/tests/unit/scripting.tcl"

. "$here/replication.sh"

# Bind to the loopback address, as the suite's default configuration file already does.
printf 'bind 127.0.0.1\n' >>"$folder/tests/assets/minimal.conf"

# Starts a three-node Raft group with the settings that the suite uses for its own servers. The long election timeout keeps the first node
# as the leader even on a busy machine.
form_group() {
  local port
  for port in $first_port $((first_port + 1)) $((first_port + 2)); do
    mkdir "$folder/$port"
    (cd "$folder" && exec "$server" --port "$port" --bind 127.0.0.1 --dir "$folder/$port" --busy-wait-microseconds 0 \
      --raft.enabled yes --raft.port $((port + 10)) --raft.election-timeout 5000 \
      --notify-keyspace-events KEA --latency-monitor-threshold 1 --enable-debug-command yes --enable-protected-configs yes >"$folder/$port/log") &
    members+=($!)
    until redis-cli -p "$port" PING >/dev/null 2>&1; do
      kill -0 $! 2>/dev/null || fail "A node of the Raft group exited: $(tail -n 1 "$folder/$port/log")"
      sleep 0.1
    done
    if [ "$port" = $first_port ]; then
      redis-cli -p "$port" RAFT.CLUSTER INIT
    else
      redis-cli -p "$port" RAFT.CLUSTER JOIN "127.0.0.1:$first_port"
    fi >/dev/null
  done
}

# options_of MODE UNIT: prints the suite options that skip the tests listed in not-expected.txt, or that select them with --listed.
options_of() {
  awk -F ' \\| ' -v place="$1" -v unit="$2" -v option="$([ $is_listed = yes ] && echo --only || echo --skiptest)" \
    '!/^#/ && ($1 == place || $1 == "both") && $2 == unit { print option; print $3 }' "$here/not-expected.txt"
}

prepare_tls() {
  install openssl openssl
  tclsh <<<'exit [catch {package require tls}]' || install tcl-tls tcl-tls
  # Use predefined DH parameters, because the suite's script can take minutes to generate new ones.
  (cd "$folder" && grep -v dhparam "$suite/utils/gen-test-certs.sh" | bash &&
    openssl genpkey -genparam -algorithm DH -pkeyopt group:ffdhe2048 -out tests/tls/redis.dh) >"$folder/output" 2>&1 ||
    fail "Failed to generate the suite's certificates: $(tail -n 1 "$folder/output")"
}

passed=0 failed=0
run() {
  local place=$1 unit=$2 options output
  mapfile -t options < <(options_of "$place" "$unit")
  [ $is_listed = no ] || [ ${#options[@]} -gt 0 ] || return

  # Only the replication units run in the mixed modes (outer and inner). They start their own servers, so they can't run against the group.
  case $unit in
    integration/replication* | integration/failover | unit/wait) [ "$place" != group ] || return ;;
    *) [ "$place" = alone ] || [ "$place" = group ] || return ;;
  esac

  # This unit has no tests without --tls. It changes the server's ports, so it runs only against standalone servers.
  if [ "$unit" = unit/tls ]; then
    [ "$place" = alone ] || return
    prepare_tls
    options+=(--tls)
  fi

  # unit/type/hash leaves this setting at 2. Reset it, because all units share the same group.
  [ "$place" != group ] || redis-cli -p $first_port CONFIG SET hash-max-listpack-entries 512 >/dev/null
  local tags='-large-memory -fork'
  [ "$place" = outer ] || tags+=' -inner-fork'
  [ "$place" != group ] || { options+=(--host 127.0.0.1 --port $first_port) tags+=' -needs:save -needs:repl -repl'; }
  output=$folder/output
  (cd "$folder" && PLACE=$place ./runtest --single "$unit" "${options[@]}" "${only[@]}" --tags "$tags" --durable --no-latency --clients 1 \
    --baseport $((first_port + 40)) --portcount $ports --timeout $test_seconds) 2>&1 | sed -u 's/\x1b\[[0-9;]*m//g' >"$output"

  # Remove the final summary, which repeats each failure.
  sed -i '/The following tests failed:/,$d' "$output"
  local p f
  p=$(grep -c '^\[ok\]' "$output") f=$(grep -cE '^\[(err|exception|TIMEOUT)\]' "$output")
  grep -q 'The End' "$output" || [ "$f" -gt 0 ] || f=1
  printf '%-6s %-24s %4s passed %4s failed\n' "$place" "$unit" "$p" "$f"
  if [ $is_listed = yes ]; then
    sed -n 's/^\[ok\]: /       now passes: /p' "$output"
  else
    grep -E -A 2 '^\[(err|exception|TIMEOUT)\]' "$output" | cut -c 1-400 | sed 's/^/       /'
  fi
  passed=$((passed + p)) failed=$((failed + f))
}

for place in "${places[@]}"; do
  [ "$place" != group ] || form_group
  for unit in "${units[@]}"; do
    run "$place" "$unit"
  done
done

printf '\n%s passed, %s failed\n' "$passed" "$failed"
[ $is_listed = yes ] || { [ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]; }
