#!/bin/sh
# Starts a node of cluster, then forms and repairs the topology. Usage: sh FILE [start|ready|alive|leave].
# If this file was saved with CRLF line endings, line_end contains a CR, and the script reruns itself with the CRs removed.
line_end=
[ -z "$line_end" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # This comment absorbs the CR on this line.

nodes='cluster-1 cluster-2 cluster-3 cluster-4 cluster-5 cluster-6'
port='6379'
server='redis-server'
arguments=''
servers='cluster-1 cluster-2 cluster-3 cluster-4 cluster-5 cluster-6'
server_port='6379'
idle_port='6379'
sentinels=''
sentinel_port='26379'
user_passwords=''
masters='3'

node=$NODE
configuration=/tmp/node.conf
say() { echo "$node: $*"; }

# Strip trailing line breaks from secrets, as RedisLib does. Secrets created with echo or an editor often end with one.
line_ends=$(printf '\n\r')
trimmed() { printf %s "${1%"${1##*[!$line_ends]}"}"; }
[ -z "${REDIS_PASSWORD-}" ] || REDIS_PASSWORD=$(trimmed "$REDIS_PASSWORD")
[ -z "${PEER_SECRET-}" ] || PEER_SECRET=$(trimmed "$PEER_SECRET")
case ${REDIS_PASSWORD-}${PEER_SECRET-} in
  *[$line_ends]*) say 'cannot start: REDIS_PASSWORD or PEER_SECRET contains a line break. Use a single-line value.' && exit 1 ;;
esac

# Reject empty secrets. An empty password would let any client connect.
[ -n "${REDIS_PASSWORD-none}" ] && [ -n "${PEER_SECRET-none}" ] ||
  { say 'cannot start: REDIS_PASSWORD or PEER_SECRET is empty. Fill in all values in the published .env files.' && exit 1; }

# Escapes a value for use inside double quotes in a configuration file.
quoted() { printf %s "$1" | sed 's/[\\"]/\\&/g'; }
password=$(quoted "${REDIS_PASSWORD-}")
peer_secret=$(quoted "${PEER_SECRET-}")
secret() { quoted "$(trimmed "$(printenv "$1")")"; }
for variable in $user_passwords; do
  case $(secret "$variable") in
    '' | *[$line_ends]*) say "cannot start: $variable is empty or contains a line break. Use a single-line value." && exit 1 ;;
  esac
done
# redis-cli reads its password from REDISCLI_AUTH.
[ -z "$password" ] || export REDISCLI_AUTH="$REDIS_PASSWORD"

# Default implementations of the six hooks that each topology can override.
write_files() { :; }     # Writes the files that the configuration refers to.
wait_to_start() { :; }   # Blocks until the server can start.
note() { :; }            # Saves the state that the node needs after a restart.
settle() { :; }          # Performs one reconciliation step, and fails if more steps may be needed.
is_ready() { me ping | grep -q PONG; }
hand_over() { :; }       # Transfers this node's role to another node before shutdown.

# ask NODE COMMAND...: sends a command and prints the reply, or nothing if the server doesn't reply within two seconds. To send a secret,
# use 'ask NODE -x COMMAND...' and pass the last argument on standard input, because process arguments are visible to all users.
ask() {
  asked=$1
  shift
  cli -h "$asked" -p "$port" "$@" 2>/dev/null | tr -d '\r'
}
cli() { timeout 2 redis-cli "$@"; }
me() { ask 127.0.0.1 "$@"; }
others() { for other in $nodes; do [ "$other" = "$node" ] || echo "$other"; done; }

# Prints the value of an INFO field.
field() { sed -n "s/^$1://p"; }

# Azure Container Apps runs a new revision alongside the old one until the new one is ready, and both mount the same data directory. The
# latest revision takes ownership of the directory. The old revision fails over and exits, and waits here if it is restarted.
revision=${CONTAINER_APP_REVISION-}
revisions=/data/revisions
is_last_revision() { [ -z "$revision" ] || [ "$(tail -n 1 $revisions)" = "$revision" ]; }
take_folder() {
  [ -n "$revision" ] || return 0
  grep -qsx "$revision" $revisions || echo "$revision" >>$revisions
  until is_last_revision; do sleep 1; done
  # Hold the lock until the server exits.
  exec 9>/data/in-use
  flock 9
}

# Supports password rotation during a rolling update. An updated node also accepts the previous password until its next restart, and adds
# the new password to nodes that don't have it yet. Nodes and apps can therefore authenticate with either password.
former=
keep_password() {
  [ -n "$password" ] || return 0
  former=$(cat /data/password 2>/dev/null)
  (umask 077 && printf %s "$REDIS_PASSWORD" >/data/password)
  [ "$former" != "$REDIS_PASSWORD" ] || former=
  [ -z "$former" ] || printf 'user default on ~* &* +@all ">%s" ">%s"\n' "$password" "$(quoted "$former")" >>"$configuration"
}
tell_password() {
  [ -n "$former" ] || return 0
  for other in $servers; do (port=$server_port && tell "$other"); done
  for other in $sentinels; do (port=$sentinel_port && tell "$other"); done
}
tell() { [ "$(ask "$1" ping)" = PONG ] ||
  (REDISCLI_AUTH=$former && printf '>%s' "$REDIS_PASSWORD" | ask "$1" -x acl setuser default >/dev/null); }

start() {
  write_files
  take_folder
  wait_to_start
  write_settings
  keep_password
  # shellcheck disable=SC2086 # Each word is an argument.
  $server "$configuration" $arguments &
  server_id=$!
  # Reconcile the topology every second while there is work to do, and every 10 seconds otherwise.
  while tell_password; if settle; then rest; else sleep 1; fi; do is_last_revision || kill -TERM $$; done &
  loop_id=$!
  trap stop TERM INT
  # A signal interrupts 'wait' without stopping the server, so keep waiting until the server exits.
  while kill -0 $server_id 2>/dev/null; do
    wait $server_id
    status=$?
  done
  kill $loop_id 2>/dev/null
  exit $status
}

# Handles SIGTERM: allows 15 seconds for a graceful failover, and then stops the server.
stop() {
  trap '' TERM INT
  kill $loop_id 2>/dev/null
  timeout 15 sh "$0" leave
  kill -TERM $server_id
  # Keep sending SIGTERM, because redis-server won't exit while it writes its first AOF after a synchronization.
  while sleep 5 && kill -TERM $server_id 2>/dev/null; do :; done &
}

rest() { for _ in 1 2 3 4 5 6 7 8 9 10; do sleep 1; note; done; }

write_settings() { (umask 077 && settings >"$configuration"); }

run() {
  case ${1-start} in
    start) start ;;
    ready) is_ready ;;
    alive) me ping | grep -qE 'PONG|LOADING|MASTERDOWN|BUSY' ;;
    leave) hand_over ;;
  esac
}

settings() {
  cat <<END
# Written at every start of the node.
port 6379
bind * -::*
protected-mode no
dir /data
requirepass "$password"
save ""
appendonly yes
masterauth "$password"
replica-serve-stale-data yes
repl-diskless-sync-delay 0
cluster-enabled yes
cluster-config-file nodes.conf
cluster-node-timeout 5000
cluster-port 16379
cluster-announce-ip $address
cluster-announce-port 6379
cluster-announce-bus-port 16379
cluster-require-full-coverage no
cluster-allow-reads-when-down yes
cluster-announce-hostname $node
cluster-allow-replica-migration no
END
}

# Functions for a Redis Cluster node. Nodes track each other by IP address and node ID. The address can change on every restart, and the ID
# changes if the volume is lost. A CLUSTER NODES line has the format: id ip:port@bus,name flags master ping pong epoch link slot...
address_of() { getent ahostsv4 "$1" | awk '{ print $1; exit }'; }
address=$(address_of "$node")
slots_assigned() { ask "$1" cluster info | field cluster_slots_assigned; }

# Replicas synchronize with any server at their master's address, even one that has lost its data. A node without data therefore waits until
# a replica has taken over its slots. If it had no replica, it reclaims the slots without their keys. While waiting, it runs a placeholder
# server that responds but serves no data, so that the nodes of a new cluster can detect each other.
lost_slots=/data/lost-slots
wait_to_start() {
  [ ! -s /data/nodes.conf ] || return 0
  waiting_settings | $server - >/dev/null &
  waiting_id=$!
  trap 'kill $waiting_id; exit' TERM INT
  say "no data found; waiting until it is safe to join the cluster"
  until is_place_free; do sleep 1; done
  kill $waiting_id
  wait $waiting_id
}
waiting_settings() {
  settings | grep -E '^(port |tls-)'
  echo 'protected-mode no'
  echo 'save ""'
  echo "replicaof 127.0.0.1 $idle_port"
  [ -z "$password" ] || printf 'requirepass "%s"\nmasterauth "%s"\n' "$password" "$password"
}
is_place_free() {
  members=0 silent=0
  for other in $(others); do
    if [ -n "$(slots_assigned "$other")" ]; then
      members=$((members + 1))
      ask "$other" cluster nodes | awk -v name="$node" '
        { split($2, at, ","); copied[$4] }
        at[2] == name && $3 !~ /fail/ { is_taken = 1 }
        at[2] == name && NF > 8 {
          lost = $1
          if ($3 !~ /fail(,|$)/) is_taken = 1
          for (i = 9; i <= NF; i++) { split($i, range, "-"); slots = slots range[1] " " (range[2] == "" ? range[1] : range[2]) " " }
        }
        END { if (is_taken || lost in copied) exit 1; printf "%s", slots }' >$lost_slots || return 1
    elif [ -z "$(ask "$other" role)" ]; then
      silent=$((silent + 1))
    fi
  done
  [ $members -gt 0 ] || [ $silent = 0 ]
}

settle() {
  [ -n "$(slots_assigned 127.0.0.1)" ] && meet && share_slots && take_back && take_place && forget
}

# Sends CLUSTER MEET to each peer that isn't connected at its current IP address.
meet() {
  known=$(me cluster nodes)
  is_meeting=0
  for other in $(others); do
    at=$(address_of "$other")
    [ -n "$at" ] || continue
    echo "$known" |
      awk -v at="$at:$port@" 'index($2, at) == 1 && $3 !~ /fail|noaddr|handshake/ && $8 == "connected" { found = 1 }
        END { exit !found }' ||
      { is_meeting=1 && me cluster meet "$at" "$port" >/dev/null; }
  done
  return $is_meeting
}

# In a new cluster, the first node assigns the slots to the initial masters once all nodes are reachable and none has any slots.
share_slots() {
  [ "$(slots_assigned 127.0.0.1)" = 0 ] || return 0
  [ "$node" = "${nodes%% *}" ] || return 1
  for other in $(others); do [ "$(slots_assigned "$other")" = 0 ] || return 1; done
  first=0 number=0
  for one in $nodes; do
    number=$((number + 1))
    next=$((16384 * number / masters))
    ask "$one" cluster addslotsrange $first $((next - 1)) >/dev/null
    first=$next
    [ $number -lt "$masters" ] || break
  done
  say 'assigned the hash slots'
}

# Reclaims the slots that this node owned before it lost its data. Bump the epoch first, because the claim with the highest epoch wins.
take_back() {
  [ -s $lost_slots ] || return 0
  # shellcheck disable=SC2046 # Each number is an argument.
  me cluster bumpepoch >/dev/null && [ "$(me cluster addslotsrange $(cat $lost_slots))" = OK ] && rm $lost_slots &&
    say 'reclaimed its hash slots, but their keys were lost'
}

# Makes a node without slots a replica of the master with the fewest replicas. Nodes choose in name order. A replica reattaches if its
# master's IP address has changed. If a master has no replicas, the last replica of a master that has several moves to it.
take_place() {
  master=$(me cluster nodes | awk -v name="$node" -v asked="$(me info replication | field master_host)" '
    { split($2, part, ","); split($2, at, ":"); address[$1] = at[1] }
    $3 ~ /myself,master/ && NF > 8 { exit has_slots = 1 }
    $3 ~ /myself,slave/ { mine = $4 }
    $3 ~ /fail|noaddr|handshake/ { next }
    $3 ~ /slave/ { replicas[$4]++; if (part[2] > last[$4]) last[$4] = part[2]; next }
    NF > 8 { serves[$1]; next }
    part[2] < name { before++ }
    function fewest(  id, best) {
      for (id in serves) if (best == "" || replicas[id] + 0 < replicas[best] + 0 || replicas[id] + 0 == replicas[best] + 0 && id < best)
        best = id
      return best
    }
    END {
      if (has_slots) exit
      if (mine && address[mine] != asked) print mine
      else if (mine && last[mine] == name && replicas[mine] > 1 && !replicas[fewest()]) print fewest()
      if (mine) exit
      for (; before > 0; before--) replicas[fewest()]++
      print fewest()
    }')
  [ -z "$master" ] || { say "replicating from $master" && me cluster replicate "$master" >/dev/null && return 1; }
}

# Forgets the old IDs of nodes that lost their data and rejoined with a new ID.
forget() {
  for id in $(me cluster nodes | awk '$3 ~ /fail/ && NF == 8 { split($2, at, ","); gone[$1] = at[2] }
    $3 !~ /fail/ { split($2, at, ","); is_here[at[2]] }
    END { for (id in gone) if (gone[id] in is_here) print id }'); do
    me cluster forget "$id" >/dev/null
  done
}

# In a new cluster, a node isn't ready until it has learned about all slots. The check is skipped after it first succeeds, so that losing a
# master and its slots doesn't make the other nodes unready.
knows_all_slots() { [ -e /data/whole ] || { [ "$(slots_assigned 127.0.0.1)" = 16384 ] && touch /data/whole; }; }
is_ready() {
  me cluster info | grep -q '^cluster_state:ok' && knows_all_slots &&
    { me info replication | grep -q '^master_link_status:up' || serves_slots; }
}
serves_slots() { me cluster nodes | awk '$3 ~ /myself,master/ && NF > 8 { found = 1 } END { exit !found }'; }

# Runs a manual failover. The master pauses writes until the replica has caught up.
hand_over() {
  while serves_slots; do
    replica=$(me cluster nodes | awk '$3 ~ /myself/ { me = $1 }
      { master[$1] = $4; up[$1] = $3 !~ /fail/ && $8 == "connected"; split($2, at, ":"); address[$1] = at[1] }
      END { for (id in master) if (master[id] == me && up[id]) { print address[id]; exit } }')
    [ -n "$replica" ] || return 0
    ask "$replica" cluster failover >/dev/null
    sleep 1
  done
}

run "$@"
