#!/usr/bin/env bash
# Runs the test suite of Redis 7.0.15 against RaftNode: on servers by themselves, which the suite starts as it starts redis-server, and on the
# leader of a Raft group of three. Everything is on the loopback address. The last line is 'N passed, N failed'.
#   tests/redis-suite/run.sh                        all units of units.txt; the suite is downloaded from Debian
#   tests/redis-suite/run.sh --suite FOLDER         the suite of a source tree that is there already
#   tests/redis-suite/run.sh --on group unit/expire only a group (or 'alone'), only these units
#   tests/redis-suite/run.sh --on outer unit/wait   replication with redis-server: RaftNode is a test's first server (or 'inner': the others)
#   tests/redis-suite/run.sh --only /PATTERN UNIT   only the tests whose names match
#   tests/redis-suite/run.sh --listed               those that not-expected.txt names, and tells which of them pass by now
set -uo pipefail
here=$(cd "$(dirname "$0")" && pwd)
. "$here/../../scripts/prerequisites.sh"

# Longer than the longest test takes on a busy machine: one that hangs is given up after it, in seconds.
test_seconds=120

# The suite runs one test after the other, and its servers have these ports.
first_port=29600
ports=200

suite='' places=(alone outer inner group) units=() only=() is_listed=no
while [ $# -gt 0 ]; do
  case $1 in
    --suite) suite=$(cd "$2" && pwd) && shift ;;
    --on) places=("$2") && shift ;;
    --only) only+=(--only "$2") && shift ;;
    --listed) is_listed=yes ;;
    -*) fail "run.sh: unknown option $1 (known: --suite FOLDER, --on alone|outer|inner|group, --only NAME, --listed)" ;;
    *) units+=("$1") ;;
  esac
  shift
done
[ ${#units[@]} -gt 0 ] || mapfile -t units < <(grep -v '^#' "$here/units.txt")

need_dotnet
install tclsh tcl
install redis-cli redis-tools
install redis-server redis-server
# Another build than that of this folder can be named, to compare the two.
server=${RAFTNODE:-$repository/RaftNode/bin/Release/net10.0/RaftNode}
[ -n "${RAFTNODE:-}" ] || build "$repository/RaftNode/RaftNode.csproj" || exit 1

folder=$(mktemp -d)
members=()
clean_up() {
  # The shell would tell of each one that is killed.
  exec 2>/dev/null
  # Servers that the suite has left behind when it was broken off are known by the folder that they run in. They have nothing to save.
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

# The suite waits for the line with the process id before it connects, and reads the last line for the reason why a server has ended.
cat >"$folder/src/redis-server" <<END
#!/bin/bash
echo \$\$ >>"$folder/servers"
[ "\$PLACE" = alone ] || [ "\$PLACE" = "\$NESTING" ] || exec "$(command -v redis-server)" "\$@"
exec "$server" "\$@" > >(sed -u "s/^.*\"event\":\"\(Ready\|Failed\)\"/ PID: \$\$\\n&/")
END
chmod +x "$folder/src/redis-server"

# How redis-server keeps lists is nobody else's business, and these lines would end whole units: the tests behind them run as they are.
sed -i -E 's/(r config set|config_set|config_get_set) list-compress-depth [^]]*|r debug quicklist-packed-threshold .*/r echo OK/' "$folder"/tests/unit/type/list*.tcl

# What loads the append-only file anew says so by its settings alone, which a group refuses, and all that follows would be left out.
sed -i '/appendonly yes/s/needs:debug/needs:debug needs:save/' "$folder"/tests/unit/type/stream*.tcl

# There is no MIGRATE. The test that asks for its keys also sets up the user of those that follow.
sed -i '/DRYRUN command-test MIGRATE/d' "$folder/tests/unit/acl-v2.tcl"

# There is no debugger of scripts, and this line, which is in no test, would end the unit.
sed -i '/^    r script debug sync$/d' "$folder/tests/unit/scripting.tcl"

. "$here/replication.sh"

# The other file of settings that the suite has names this address already.
printf 'bind 127.0.0.1\n' >>"$folder/tests/assets/minimal.conf"

# Forms a group whose members have the settings that the suite gives its own servers. The first one leads, however busy the machine is.
form_group() {
  local port
  for port in $first_port $((first_port + 1)) $((first_port + 2)); do
    mkdir "$folder/$port"
    (cd "$folder" && exec "$server" --port "$port" --bind 127.0.0.1 --dir "$folder/$port" --busy-wait-microseconds 0 \
      --raft.enabled yes --raft.port $((port + 10)) --raft.election-timeout 5000 \
      --notify-keyspace-events KEA --latency-monitor-threshold 1 --enable-debug-command yes --enable-protected-configs yes >"$folder/$port/log") &
    members+=($!)
    until redis-cli -p "$port" PING >/dev/null 2>&1; do
      kill -0 $! 2>/dev/null || fail "A member of the group has ended: $(tail -n 1 "$folder/$port/log")"
      sleep 0.1
    done
    if [ "$port" = $first_port ]; then
      redis-cli -p "$port" RAFT.CLUSTER INIT
    else
      redis-cli -p "$port" RAFT.CLUSTER JOIN "127.0.0.1:$first_port"
    fi >/dev/null
  done
}

# What not-expected.txt has of a unit in a place, as options of the suite.
options_of() {
  awk -F ' \\| ' -v place="$1" -v unit="$2" -v option="$([ $is_listed = yes ] && echo --only || echo --skiptest)" \
    '!/^#/ && ($1 == place || $1 == "both") && $2 == unit { print option; print $3 }' "$here/not-expected.txt"
}

prepare_tls() {
  install openssl openssl
  tclsh <<<'exit [catch {package require tls}]' || install tcl-tls tcl-tls
  # The suite's script would search for new DH parameters, which can take minutes.
  (cd "$folder" && grep -v dhparam "$suite/utils/gen-test-certs.sh" | bash &&
    openssl genpkey -genparam -algorithm DH -pkeyopt group:ffdhe2048 -out tests/tls/redis.dh) >"$folder/output" 2>&1 ||
    fail "The suite's certificates cannot be made: $(tail -n 1 "$folder/output")"
}

passed=0 failed=0
run() {
  local place=$1 unit=$2 options output
  mapfile -t options < <(options_of "$place" "$unit")
  [ $is_listed = no ] || [ ${#options[@]} -gt 0 ] || return

  # Only the units of replication run beside redis-server, and all of them start servers of their own.
  case $unit in
    integration/replication* | integration/failover | unit/wait) [ "$place" != group ] || return ;;
    *) [ "$place" = alone ] || [ "$place" = group ] || return ;;
  esac

  # This unit is empty without --tls. It moves ports, so it needs servers of its own.
  if [ "$unit" = unit/tls ]; then
    [ "$place" = alone ] || return
    prepare_tls
    options+=(--tls)
  fi

  # unit/type/hash leaves this setting at 2, which servers of their own do not live to see.
  [ "$place" != group ] || redis-cli -p $first_port CONFIG SET hash-max-listpack-entries 512 >/dev/null
  local tags='-large-memory -fork'
  [ "$place" = outer ] || tags+=' -inner-fork'
  [ "$place" != group ] || { options+=(--host 127.0.0.1 --port $first_port) tags+=' -needs:save -needs:repl -repl'; }
  output=$folder/output
  (cd "$folder" && PLACE=$place ./runtest --single "$unit" "${options[@]}" "${only[@]}" --tags "$tags" --durable --no-latency --clients 1 \
    --baseport $((first_port + 40)) --portcount $ports --timeout $test_seconds) 2>&1 | sed -u 's/\x1b\[[0-9;]*m//g' >"$output"

  # What fails is told twice, the second time at the end.
  sed -i '/The following tests failed:/,$d' "$output"
  local p f
  p=$(grep -c '^\[ok\]' "$output") f=$(grep -cE '^\[(err|exception|TIMEOUT)\]' "$output")
  grep -q 'The End' "$output" || [ "$f" -gt 0 ] || f=1
  printf '%-6s %-24s %4s passed %4s failed\n' "$place" "$unit" "$p" "$f"
  if [ $is_listed = yes ]; then
    sed -n 's/^\[ok\]: /       passes by now: /p' "$output"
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
