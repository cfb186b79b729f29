#!/usr/bin/env bash
# Counts the source files of RaftNode that a SET passes at the leader of three members.
#   bench/way-of-a-set.sh [CLONE]   measures the Release build of another clone; the default is this one
# Coverlet counts how often each line runs. A file is on the way if one of its lines runs about once for each SET, or more often.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/prerequisites.sh
install redis-cli redis-tools

clone=$(cd "${1:-.}" && pwd)
built=$clone/RaftNode/bin/Release/net10.0
[ -x "$built/RaftNode" ] || fail "way-of-a-set: build it first: dotnet build $clone/RaftNode -c Release"
first_port=${FIRST_PORT:-7391}
work=$(mktemp -d)
# The processes of the running servers. Each is found by its own log, so that no other server on these ports is ever sent a command.
servers=()
end_servers() {
  [ ${#servers[@]} -eq 0 ] || kill "${servers[@]}" 2>/dev/null || true
  servers=()
}
trap 'end_servers; kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT
dotnet tool install coverlet.console --version 3.1.2 --tool-path "$work/tools" >/dev/null
cp -r "$built" "$work/counted"

# start PORT: returns once the server listens. The one at the first port is counted.
start() {
  local port=$1 log=$work/$1.log options
  options="--bind 127.0.0.1 --port $port --dir $(mktemp -d -p "$work") --raft.enabled yes --raft.election-timeout 3000"
  options+=" --busy-wait-microseconds 0"
  : >"$log"
  if [ "$port" = "$first_port" ]; then
    DOTNET_ROLL_FORWARD=Major "$work/tools/coverlet" "$work/counted/RaftNode.dll" --target "$work/counted/RaftNode" \
      --targetargs "$options" --include '[RaftNode]*' --include-test-assembly --format lcov --output "$work/lines.info" >"$log" 2>&1 &
  else
    # shellcheck disable=SC2086
    "$built/RaftNode" $options >"$log" 2>&1 &
  fi
  until grep -q 'Ready to accept' "$log"; do
    kill -0 $! 2>/dev/null || fail "way-of-a-set: no server has started at port $port (FIRST_PORT names three others): $(cat "$log")"
    sleep 0.2
  done
  servers+=("$(sed -n 's/.* is starting: pid \([0-9]*\),.*/\1/p' "$log")")
}

# Prints the files with a line that ran for nine in ten SETs.
files_of() {
  local sets=$1 pipeline=$2 port answer
  start "$first_port"
  redis-cli -p "$first_port" raft.cluster init >/dev/null
  for port in $((first_port + 1)) $((first_port + 2)); do
    start "$port"
    answer=$(redis-cli -p "$port" raft.cluster join "127.0.0.1:$first_port")
    [ "$answer" = OK ] || fail "way-of-a-set: $answer"
  done
  redis-benchmark -p "$first_port" -t set -r 1000 -c 1 -n "$sets" -P "$pipeline" -q >/dev/null
  end_servers
  wait
  awk -F'[:,]' -v least=$((sets * 9 / 10)) '/^SF:/ { file = $2 } /^DA:/ && $3 >= least { print file }' "$work/lines.info" |
    sed 's|.*/RaftNode/||' | grep -v '^obj/' | sort -u
}

report() {
  printf '%s: %s files in %s folders, %s of them in Consensus/, Transport/ and Features/Group/\n' "$1" "$(wc -l <"$work/files")" \
    "$(xargs -n 1 dirname <"$work/files" | sort -u | wc -l)" "$(grep -cE '^(Consensus|Transport|Server/Features/Group)/' "$work/files")"
  sed 's/^/  /' "$work/files"
}

files_of 1000000 1000 >"$work/files"
report 'Each SET of a pipeline'
files_of 10000 1 >"$work/files"
report 'A SET with a round of its own'
