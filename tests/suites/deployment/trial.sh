#!/usr/bin/env bash
# Runs one published topology through a series of events: first start, master crash, rolling restart, password change, address change, and
# loss of the master's volume. After each event, the topology must recover without losing an acknowledged write. check-deployment.sh runs
# this script in separate namespaces.
#   trial.sh PUBLISHED_DIRECTORY RAFTNODE_DIRECTORY STATE_DIRECTORY TOPOLOGY
set -uo pipefail
here=$(dirname "$0")
published=$1 server=$2 world=$3 topology=$4
. "$here/world.sh"
. "$here/checks.sh"

use_shape "$(published_shape)"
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
if [ "$topology" = master-replica ]; then
  # The replicas must keep serving reads.
  has_noticed() { ! ask "$1" role | xargs | grep -E "^slave ($killed|$(address_of "$killed")) 6379 connected"; }
  for machine in "${servers[@]}"; do
    [ "$machine" != "$killed" ] || continue
    eventually "the disconnection of $machine" has_noticed "$machine"
    await 'master down' "$machine"
  done
fi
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
restart_all 'rolling restart' 2000000
go_on 'rolling restart' 2200000
check_writes 'rolling restart'

# StackExchange.Redis subscribes to this channel on every server, and checks their roles when it receives a message. It can miss the first
# ones, so a new master must repeat the message.
channel=__Booksleeve_MasterChanged
has_subscriber() { ask "$1" pubsub numsub $channel | grep -x 1; }
has_messages() { [ "$(grep -cx message "$world/$(master)/messages")" -ge 8 ]; } 2>/dev/null

# check_notification EVENT COMMAND: runs a command that stops the master $leaving and makes another server the master.
check_notification() {
  local machine subscribers=()
  leaving=$(master)
  for machine in $(printf '%s\n' "${servers[@]}" | grep -vx "$leaving"); do
    "${cli[@]}" -h "$machine" subscribe $channel >"$world/$machine/messages" 2>&1 &
    subscribers+=($!)
    eventually "the subscription to $machine" has_subscriber "$machine"
  done
  "$2"
  eventually "the notification of clients after a $1" has_messages
  kill "${subscribers[@]}" 2>/dev/null
  start "$leaving"
  await "$1 announced" "${machines[@]}"
  check_writes "$1 announced"
}
hand_over() { end_machine "$leaving" TERM; }
crash() { end_machine "$leaving" KILL; }
if [ "$topology" = sentinel ]; then
  check_notification handover hand_over
  check_notification failover crash
fi

# A sentinel names the master by its IP address, or by its host name with TLS.
names_master() {
  local current
  current=$(master) && [ -n "$current" ] &&
    ask "$1" -p 26379 sentinel get-master-addr-by-name mymaster | grep -xF -e "$current" -e "$(address_of "$current")"
}
await_sentinels() {
  local machine
  for machine in "${machines[@]:${#servers[@]}}"; do eventually "$1: the update of $machine" names_master "$machine"; done
}

# On Kubernetes, the sentinels and the servers are updated at the same time, so a sentinel can be stopped during its own failover.
if [ "$topology" = sentinel ]; then
  leader=$topology-sentinel-1
  starts_failover() { ask "$leader" -p 26379 sentinel failover mymaster | grep -x OK; }
  eventually 'the start of a failover' starts_failover
  end_machine "$leader" TERM
  start "$leader"
  await 'sentinel stopped in failover' "${machines[@]}"
  await_sentinels 'sentinel stopped in failover'
  go_on 'sentinel stopped in failover' 2400000
  check_writes 'sentinel stopped in failover'
fi

# Change the password with a rolling restart. The client keeps using the old password until the restart is complete.
REDIS_PASSWORD=changed
restart_all 'new password' 2500000
REDISCLI_AUTH=$REDIS_PASSWORD
go_on 'new password' 2700000
check_writes 'new password'
! grep -rlwE 'changed|pass' "$world"/*/data --exclude-dir=appendonlydir || end 'a password is stored on a data volume'

for machine in "${machines[@]}"; do end_machine "$machine" KILL; done
move_network 10.41.0
for machine in "${machines[@]}"; do start "$machine"; done
await 'all addresses changed' "${machines[@]}"
check_writes 'all addresses changed'

# A sentinel that starts before its servers' host names resolve can save a configuration that it can't load. That only shows up on the next
# start, so run this scenario twice.
if [ ${#machines[@]} -gt ${#servers[@]} ]; then
  responds() { ask "$@" ping | grep -x PONG; }
  for round in first second; do
    for machine in "${machines[@]}"; do end_machine "$machine" TERM; done
    for machine in "${machines[@]:${#servers[@]}}"; do start "$machine"; done
    for machine in "${machines[@]:${#servers[@]}}"; do eventually "the start of $machine" responds "$machine" -p 26379; done
    for machine in "${servers[@]}"; do start "$machine"; done
    await "servers late, $round" "${machines[@]}"
    check_writes "servers late, $round time"
  done

  # A replica starts at the master's old address before the master's name resolves, so the sentinels can connect to the wrong server.
  owner=$(master)
  usurper=$(printf '%s\n' "${servers[@]}" | grep -vxm 1 "$owner")
  for machine in $(printf '%s\n' "${servers[@]}" | grep -vx "$owner") "$owner"; do end_machine "$machine" TERM; done
  swap_addresses "$owner" "$usurper"
  start "$usurper"
  is_connected_to() {
    ask "$2" info server | grep "^run_id:$(ask "$1" -p 26379 sentinel masters | grep -xE '[0-9a-f]{40}' || echo none)"
  }
  eventually "the start of $usurper" responds "$usurper"
  for machine in "${servers[@]}"; do [ "$machine" = "$usurper" ] || start "$machine"; done
  await 'master address reused' "${machines[@]}"
  await_sentinels 'master address reused'
  for machine in "${machines[@]:${#servers[@]}}"; do eventually "the reconnection of $machine" is_connected_to "$machine" "$(master)"; done
  check_writes 'master address reused'
fi

lost=$(master)
end_machine "$lost" KILL
lose_volume "$lost"
start "$lost"
await 'master volume lost' "${machines[@]}"
check_writes 'master volume lost'
