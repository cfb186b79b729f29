#!/usr/bin/env bash
# Runs one published topology through a series of events: first start, master crash, rolling restart, password change, address change, loss
# of the master's volume, and replacement of a node by a new revision. After each event, the topology must recover without losing an
# acknowledged write. check-deployment.sh runs this script in separate namespaces.
#   trial.sh PUBLISHED_DIRECTORY RAFTNODE_DIRECTORY STATE_DIRECTORY TOPOLOGY
set -uo pipefail
here=$(dirname "$0")
published=$1 server=$2 world=$3 topology=$4
. "$here/world.sh"

# The recovery timeout, in seconds. The slowest recovery, after the loss of a volume, takes about 30 seconds.
patience=90
declare -A script_of
servers=() machines=()

nodes_of() { sed -n "s/^nodes='\(.*\)'$/\1/p" "$published/$1"; }
for file in "$topology.sh" "$topology-sentinel.sh"; do
  [ -f "$published/$file" ] || continue
  for node in $(nodes_of "$file"); do
    script_of[$node]=$file
    machines+=("$node")
    [ "$file" = "$topology.sh" ] && servers+=("$node")
  done
done

end() {
  printf '%s: %s\n' "$topology" "$*" >&2
  for machine in "${machines[@]}"; do
    printf -- '-- %s: %s\n' "$machine" "$(ask "$machine" role | head -n 5 | tr '\n' ' ')"
    grep "^$machine: " "$world/$machine/log" | tail -n 5
  done >&2
  exit 1
}
ask() { timeout 3 "${cli[@]}" -c -h "$@" 2>/dev/null; }
milliseconds() { date +%s%3N; }
start() { start_machine "$1" "${script_of[$1]}"; }
is_ready() { on "$1" "${script_of[$1]}" ready >/dev/null 2>&1; }
master() { for one in "${servers[@]}"; do if [ "$(ask "$one" role | head -n 1)" = master ]; then echo "$one" && return; fi; done; }

# await EVENT MACHINE...: waits until all the machines are ready, and stores the elapsed milliseconds in $took.
await() {
  local what=$1 began deadline=$((SECONDS + patience)) machine
  shift
  began=$(milliseconds)
  for machine; do
    until is_ready "$machine"; do
      [ $SECONDS -lt $deadline ] || end "$what: $machine is not ready after $patience s"
      sleep 0.1
    done
  done
  took=$(($(milliseconds) - began))
}

# Waits until a sentinel marks the master as down. By then it has tried to resolve every server and has saved the results.
await_given_up() {
  local deadline=$((SECONDS + patience))
  until ask "$1" -p 26379 sentinel masters | grep -q s_down; do
    [ $SECONDS -lt $deadline ] || end "$1 did not mark the stopped master as down within $patience s"
    sleep 0.1
  done
}

# Writes up to 100,000 keys in batches. For each batch, records the writes that were acknowledged before the first failure.
write() {
  local key=$1 one written
  while [ -e "$world/writing" ] && [ "$key" -lt $(($1 + 100000)) ]; do
    for one in "${servers[@]}"; do
      # Include stderr, so that counting stops at a connection error even if later requests in the batch succeed.
      written=$(seq "$key" $((key + 49)) | sed 's/.*/set key-& &/' | timeout 3 "${cli[@]}" -c -h "$one" 2>&1 | awk '/^OK$/ { written++; next } !/^->/ { exit } END { print written + 0 }')
      [ "$written" -gt 0 ] || continue
      seq "$key" $((key + written - 1)) >>"$world/acknowledged"
      key=$((key + written))
      break
    done
  done
}
begin_writing() {
  touch "$world/writing"
  write "$1" &
  writer=$!
}
# Waits for 100 more acknowledged writes, to confirm that the topology accepts writes again.
await_writes() {
  local wanted=$(($(wc -l <"$world/acknowledged") + 100)) deadline=$((SECONDS + patience))
  until [ "$(wc -l <"$world/acknowledged")" -ge $wanted ]; do
    [ $SECONDS -lt $deadline ] || end "$1: fewer than 100 writes were acknowledged within $patience s"
    sleep 0.1
  done
}
end_writing() {
  rm "$world/writing"
  wait $writer
}

# Reads the keys from the master. In a cluster, every master is queried for all keys, because following each redirection opens a new
# connection, which is too slow with TLS.
read_checked() {
  local one
  for one in "${servers[@]}"; do
    [ "$(ask "$one" role | head -n 1)" = master ] || continue
    sed 's/.*/get key-&/' "$world/checked" | timeout 30 "${cli[@]}" -h "$one"
    grep -q '^masters=' "$published/$topology.sh" || break
  done
}

# Verifies all writes acknowledged so far. The writer may still be running.
check_writes() {
  local lost count
  sort "$world/acknowledged" >"$world/checked"
  count=$(wc -l <"$world/checked")
  lost=$(read_checked | grep -xE '[0-9]+' | sort | comm -13 - "$world/checked" | wc -l)
  [ "$lost" = 0 ] || end "$1: $lost of $count acknowledged writes were lost"
  printf '%-16s %-28s ready after %5s ms, all %s acknowledged writes verified\n' "$topology" "$1" "$took" "$count"
}

make_world
number=0
for machine in "${machines[@]}"; do
  number=$((number + 1))
  make_machine "$machine" $number
done
: >"$world/acknowledged"

for machine in "${machines[@]}"; do start "$machine"; done
await 'first start' "${machines[@]}"
began=$took
begin_writing 1000000
await_writes 'first start'
took=$began
check_writes 'first start'

killed=$(master)
end_machine "$killed" KILL
start "$killed"
await 'master killed' "${machines[@]}"
await_writes 'master killed'
end_writing
check_writes 'master killed'

# restart_all EVENT KEY: restarts the machines one at a time while a client writes keys starting at KEY.
restart_all() {
  local began machine
  begin_writing "$2"
  began=$(milliseconds)
  for machine in $(printf '%s\n' "${machines[@]}" | tac); do
    end_machine "$machine" TERM
    start "$machine"
    await "$1" "$machine"
  done
  took=$(($(milliseconds) - began))
  end_writing
}
# go_on EVENT KEY: checks that a new client can write after the event, using keys starting at KEY.
go_on() {
  begin_writing "$2"
  await_writes "$1"
  end_writing
}
restart_all 'rolling restart' 2000000
go_on 'rolling restart' 2200000
check_writes 'rolling restart'

# Change the password with a rolling restart. The client keeps using the old password until the restart is complete.
REDIS_PASSWORD=changed
restart_all 'new password' 2500000
REDISCLI_AUTH=$REDIS_PASSWORD
go_on 'new password' 2700000
check_writes 'new password'

for machine in "${machines[@]}"; do end_machine "$machine" KILL; done
move_network 10.41.0
for machine in "${machines[@]}"; do start "$machine"; done
await 'all addresses changed' "${machines[@]}"
check_writes 'all addresses changed'

# A sentinel that starts before its servers' host names resolve can save a configuration that it can't load. That only shows up on the next
# start, so run this scenario twice.
if [ ${#machines[@]} -gt ${#servers[@]} ]; then
  for round in first second; do
    for machine in "${machines[@]}"; do end_machine "$machine" TERM; done
    for machine in "${machines[@]:${#servers[@]}}"; do start "$machine"; done
    for machine in "${machines[@]:${#servers[@]}}"; do await_given_up "$machine"; done
    for machine in "${servers[@]}"; do start "$machine"; done
    await "servers late, $round" "${machines[@]}"
    check_writes "servers late, $round time"
  done
fi

lost=$(master)
end_machine "$lost" KILL
lose_volume "$lost"
start "$lost"
await 'master volume lost' "${machines[@]}"
check_writes 'master volume lost'

# The remaining scenario is specific to Azure, where publishing a Redis Cluster isn't supported.
! grep -q '^masters=' "$published/$topology.sh" || exit 0

# Azure Container Apps starts a node's new revision on the same volume as the old revision, and restarts the old revision when it exits.
replaced=${servers[0]}
end_machine "$replaced" TERM
start_machine "$replaced" "${script_of[$replaced]}" "$replaced" first
await 'first revision' "$replaced"
make_machine successor 99
share_volume successor "$replaced"
script_of[successor]=${script_of[$replaced]}
begin_writing 3000000
start_machine successor "${script_of[successor]}" "$replaced" second
began=$(milliseconds)
await_end "$replaced"
start_machine "$replaced" "${script_of[$replaced]}" former first
await 'replaced by a new revision' successor "${servers[@]:1}"
took=$(($(milliseconds) - began))
end_writing
[ -z "$(ask "$(address_of "$replaced")" ping)" ] || end "two servers are using the data directory of $replaced"
servers=("${servers[@]:1}" "$(address_of successor)")
check_writes 'replaced by a new revision'
