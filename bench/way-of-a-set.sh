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
started=()
trap 'for port in "${started[@]}"; do redis-cli -p "$port" shutdown now >/dev/null 2>&1 || true; done; wait; rm -rf "$work"' EXIT
dotnet tool install coverlet.console --version 3.1.2 --tool-path "$work/tools" >/dev/null
cp -r "$built" "$work/counted"

# Prints the files with a line that ran for nine in ten SETs.
files_of() {
  local sets=$1 pipeline=$2 port options
  for port in $(seq "$first_port" $((first_port + 2))); do
    ! redis-cli -p "$port" ping >/dev/null 2>&1 || fail "way-of-a-set: port $port is taken; FIRST_PORT names another range of three"
    options="--bind 127.0.0.1 --port $port --dir $(mktemp -d -p "$work") --raft.enabled yes --raft.election-timeout 3000"
    options+=" --busy-wait-microseconds 0"
    if [ "$port" = "$first_port" ]; then
      DOTNET_ROLL_FORWARD=Major "$work/tools/coverlet" "$work/counted/RaftNode.dll" --target "$work/counted/RaftNode" \
        --targetargs "$options" --include '[RaftNode]*' --include-test-assembly --format lcov --output "$work/lines.info" \
        >"$work/$port.log" &
    else
      # shellcheck disable=SC2086
      "$built/RaftNode" $options >"$work/$port.log" &
    fi
    started+=("$port")
    until redis-cli -p "$port" ping >/dev/null 2>&1; do kill -0 $! || fail "$(cat "$work/$port.log")"; sleep 0.2; done
    if [ "$port" = "$first_port" ]; then redis-cli -p "$port" raft.cluster init; else
      until [ "$(redis-cli -p "$port" raft.cluster join "127.0.0.1:$first_port")" = OK ]; do sleep 0.2; done
    fi >/dev/null
  done
  redis-benchmark -p "$first_port" -t set -r 1000 -c 1 -n "$sets" -P "$pipeline" -q >/dev/null
  for port in "${started[@]}"; do redis-cli -p "$port" shutdown >/dev/null; done
  started=()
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
