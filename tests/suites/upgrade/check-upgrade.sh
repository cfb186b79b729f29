#!/usr/bin/env bash
# Upgrades a Raft group from a released commit to this checkout, one node at a time and under load. It then checks that every
# acknowledged write is stored exactly once, and that the backup can be restored to points before and after the upgrade.
#   tests/suites/upgrade/check-upgrade.sh [COMMIT | RAFTNODE_BUILD_DIRECTORY]    the default is the latest release
set -euo pipefail
cd "$(dirname "$0")/../../.."
. scripts/prerequisites.sh
release=${1:-ca136c21} port=${PORT:-30400} writers=4
work=$(mktemp -d)
nodes=() jobs=()
trap 'touch "$work/stop"; kill -9 "${nodes[@]}" "${jobs[@]}" 2>/dev/null; wait 2>/dev/null; rm -rf "$work"' EXIT

need_dotnet
need_redis
build RaftNode
new=$PWD/RaftNode/bin/Release/net10.0
old=$release
if [ ! -d "$old" ]; then
  mkdir "$work/release" && git archive "$release" | tar -x -C "$work/release"
  build "$work/release/RaftNode"
  old=$work/release/RaftNode/bin/Release/net10.0
fi

ask() { timeout 5 redis-cli -c -p $((port + $1)) "${@:2}" 2>&1 || true; }

wait_until() {
  local deadline=$((SECONDS + 60))
  until eval "$1"; do
    [ $SECONDS -lt $deadline ] || fail "Timed out waiting for: $1"
    sleep 0.1
  done
}

# start NODE BUILD [SETTING...]
start() {
  mkdir -p "$work/$1"
  dotnet "$2/RaftNode.dll" --port $((port + $1)) --raft.port $((port + 10 + $1)) --bind 127.0.0.1 --dir "$work/$1" --raft.enabled yes \
    --raft.secret secret --raft.log-max-file-size 1mb "${@:3}" >>"$work/$1.log" 2>&1 &
  nodes[$1]=$!
  wait_until "ask $1 INFO raft | grep -q raft_state"
}

# Appends 1, 2, 3... to a list, and retries each write on any node until it is acknowledged.
write() {
  local number=1 user=(--user app --pass app --no-auth-warning)
  until [ -e "$work/stop" ]; do
    until [[ $(ask $((RANDOM % 3)) "${user[@]}" RAFT.ONCE "$1" $number $((number - 1)) RPUSH "list$1" $number) == [0-9]* ]]; do
      [ -d "$work" ] || return
    done
    echo $((number++)) >>"$work/acknowledged$1"
  done
}

fill() {
  until [ -e "$work/stop" ]; do
    timeout 2 redis-benchmark -p $((port + RANDOM % 3)) -t set -c 10 -r 10000 -d 100 -n 20000 -q >/dev/null 2>&1 || sleep 0.1
  done
}

acknowledged() { cat "$work"/acknowledged* 2>/dev/null | wc -l; }
keep_writing() { wait_until "[ \$(acknowledged) -gt $(($(acknowledged) + 500)) ]"; }

check_lists() {
  for writer in $(seq $writers); do
    ask "$1" LRANGE "list$writer" 0 -1 | cmp -s - "$work/acknowledged$writer" ||
      fail "list$writer on node $1 differs from the acknowledged writes"
  done
}

# restore NODE [OPTION...]
restore() {
  mkdir "$work/$1"
  dotnet "$new/RaftNode.dll" --restore "$work/backup" --dir "$work/$1" --port $((port + $1)) --raft.port $((port + 10 + $1)) \
    "${@:2}" >/dev/null
  start "$1" "$new"
  wait_until "[ \"\$(ask $1 GET before)\" = 1 ]"
}

backup=(--raft.backup "$work/backup")
for node in 0 1 2; do start $node "$old" "${backup[@]}"; done
ask 0 RAFT.CLUSTER INIT >/dev/null
for node in 1 2; do ask $node RAFT.CLUSTER JOIN 127.0.0.1:$port >/dev/null; done
wait_until 'ask 0 INFO raft | grep -q raft_num_voting_nodes:3'
ask 0 ACL SETUSER app on '>app' '~*' +@all >/dev/null
for writer in $(seq $writers); do
  write "$writer" &
  jobs+=($!)
done
fill &
jobs+=($!)
keep_writing
ask 0 SET before 1 >/dev/null
old_hsetex=$(ask 0 COMMAND INFO HSETEX)
wait_until 'moment=$(ask 0 RAFT.BACKUP); [[ $moment == [0-9]* ]]'

for node in 0 1 2; do
  # The first node is killed, and the others shut down cleanly.
  if [ $node = 0 ]; then kill -9 "${nodes[node]}"; else kill "${nodes[node]}"; fi
  wait "${nodes[node]}" 2>/dev/null || true
  keep_writing
  start $node "$new" "${backup[@]}"
  wait_until "ask $node ROLE | grep -qx 'connected\|master'"
  keep_writing
  if [ $node = 1 ]; then
    wait_until "ask 0 INFO raft | grep -q raft_role:leader || { for n in 1 2; do ask \$n RAFT.TRANSFER_LEADER 1 >/dev/null; done; false; }"
    # The new leader must reject a command that the remaining old node doesn't have.
    [ -n "$old_hsetex" ] || wait_until "ask 0 HSETEX hash FIELDS 1 field 1 | grep -q 'update all members first'"
    keep_writing
  fi
done

wait_until '[ "$(ask 0 HSETEX hash FIELDS 1 field 1)" = 1 ]'
keep_writing
touch "$work/stop"
wait "${jobs[@]}"
for node in 0 1 2; do check_lists $node; done
wait_until '[[ $(ask 0 RAFT.BACKUP) == [0-9]* ]]'

restore 3
check_lists 3
restore 4 --until "$moment"
[ "$(ask 4 EXISTS hash)" = 0 ] || fail 'The restore to a time before the upgrade contains a later write'
echo "Upgraded from $release: $(acknowledged) acknowledged writes are stored once each, and both restores are complete."
