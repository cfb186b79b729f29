#!/bin/sh
# Starts a node of cluster, forms the topology with the others and mends it: sh FILE [start|ready|alive|leave].
# Editors and Git on Windows end lines with CR LF. The variable then holds a CR, and the script runs itself without them.
line_end=
[ -z "$line_end" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # This comment takes the CR of its own line.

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

# A secret that was made with echo or in an editor ends with a line end. That is no part of it, here as in RedisLib.
line_ends=$(printf '\n\r')
trimmed() { printf %s "${1%"${1##*[!$line_ends]}"}"; }
[ -z "${REDIS_PASSWORD-}" ] || REDIS_PASSWORD=$(trimmed "$REDIS_PASSWORD")
[ -z "${PEER_SECRET-}" ] || PEER_SECRET=$(trimmed "$PEER_SECRET")
case ${REDIS_PASSWORD-}${PEER_SECRET-} in
  *[$line_ends]*) say 'does not start: REDIS_PASSWORD or PEER_SECRET has several lines. Give it a value of one line.' && exit 1 ;;
esac

# An empty password would admit every client.
[ -n "${REDIS_PASSWORD-none}" ] && [ -n "${PEER_SECRET-none}" ] ||
  { say 'does not start: REDIS_PASSWORD or PEER_SECRET is empty. Fill in all values of the published .env files.' && exit 1; }

# A text as it stands between quotes in a file of settings.
quoted() { printf %s "$1" | sed 's/[\\"]/\\&/g'; }
password=$(quoted "${REDIS_PASSWORD-}")
peer_secret=$(quoted "${PEER_SECRET-}")
secret() { quoted "$(trimmed "$(printenv "$1")")"; }
for variable in $user_passwords; do
  case $(secret "$variable") in
    '' | *[$line_ends]*) say "does not start: $variable is empty or has several lines. Give it a value of one line." && exit 1 ;;
  esac
done
# redis-cli reads it.
[ -z "$password" ] || export REDISCLI_AUTH="$REDIS_PASSWORD"

# The functions that all kinds of nodes share. A kind defines those of the first six functions anew in which it has more to do.
write_files() { :; }     # writes the files that the settings name
wait_to_start() { :; }   # returns when the server may start
note() { :; }            # notes what the next start of this node has to know
settle() { :; }          # takes one step towards a whole topology, and fails while there may be another to take
is_ready() { me ping | grep -q PONG; }
hand_over() { :; }       # gives the duty of this node to another one

# ask NODE COMMAND...: what a server answers, or nothing when it does not within two seconds. A secret is given to 'ask NODE -x COMMAND...'
# on the standard input as the last argument: every user of the machine can read the arguments of a process.
ask() {
  asked=$1
  shift
  cli -h "$asked" -p "$port" "$@" 2>/dev/null | tr -d '\r'
}
cli() { timeout 2 redis-cli "$@"; }
me() { ask 127.0.0.1 "$@"; }
others() { for other in $nodes; do [ "$other" = "$node" ] || echo "$other"; done; }

# A line of INFO, without its name.
field() { sed -n "s/^$1://p"; }

# Azure Container Apps starts the new revision of an app beside the former one, which it ends only when the new one is ready, and both have
# the same folder. It belongs to the revision that came last; the former one hands over, and waits should it be started again.
revision=${CONTAINER_APP_REVISION-}
revisions=/data/revisions
is_last_revision() { [ -z "$revision" ] || [ "$(tail -n 1 $revisions)" = "$revision" ]; }
take_folder() {
  [ -n "$revision" ] || return 0
  grep -qsx "$revision" $revisions || echo "$revision" >>$revisions
  until is_last_revision; do sleep 1; done
  # Held until the server has ended.
  exec 9>/data/in-use
  flock 9
}

# A new password reaches the nodes one after the other. A node that has it takes the former one too until its next start, and tells the new
# one to those that do not know it yet. So all understand each other, and programs with either password.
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
  # A step each second while there is something to do, then a look every ten seconds.
  while tell_password; if settle; then rest; else sleep 1; fi; do is_last_revision || kill -TERM $$; done &
  loop_id=$!
  trap stop TERM INT
  # A signal ends the waiting, not the server.
  while kill -0 $server_id 2>/dev/null; do
    wait $server_id
    status=$?
  done
  kill $loop_id 2>/dev/null
  exit $status
}

# A container is ended by TERM. The hand-over gets 15 seconds.
stop() {
  trap '' TERM INT
  kill $loop_id 2>/dev/null
  timeout 15 sh "$0" leave
  kill -TERM $server_id
  # redis-server refuses to end while it writes its first append-only file after a synchronization.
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

# A node of a Redis Cluster. Nodes know each other by address and by identity, and both can change: addresses with each start, the
# identity with the volume. A line of CLUSTER NODES is: id ip:port@bus,name flags master ping pong epoch link slot...
address_of() { getent ahostsv4 "$1" | awk '{ print $1; exit }'; }
address=$(address_of "$node")
slots_assigned() { ask "$1" cluster info | field cluster_slots_assigned; }

# Replicas copy any server at the address of their master, also one that has lost its data. A node without data therefore waits until its
# place is free: a replica has taken it, or there was none, and it has its slots back without their keys. It waits as a server that is asked
# and gives nothing, so that nodes that are all new see each other.
lost_slots=/data/lost-slots
wait_to_start() {
  [ ! -s /data/nodes.conf ] || return 0
  waiting_settings | $server - >/dev/null &
  waiting_id=$!
  trap 'kill $waiting_id; exit' TERM INT
  say "has no data and waits until its place is free"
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

# Meets those that are not known at the address where they are now.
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

# The first node gives the first ones their slots, when it knows all others and none has any.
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
  say 'has shared out the slots'
}

# The others believe the node with the latest epoch.
take_back() {
  [ -s $lost_slots ] || return 0
  # shellcheck disable=SC2046 # Each number is an argument.
  me cluster bumpepoch >/dev/null && [ "$(me cluster addslotsrange $(cat $lost_slots))" = OK ] && rm $lost_slots &&
    say 'has its slots again, and has lost their keys'
}

# A node without slots replicates the master with the fewest replicas; those that come before it by name have the choice before it. A
# replica moves when its master has another address now, and the last of several does when another master has none.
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
  [ -z "$master" ] || { say "replicates $master" && me cluster replicate "$master" >/dev/null && return 1; }
}

# A node that lost its data has a new identity; the former one is unused.
forget() {
  for id in $(me cluster nodes | awk '$3 ~ /fail/ && NF == 8 { split($2, at, ","); gone[$1] = at[2] }
    $3 !~ /fail/ { split($2, at, ","); is_here[at[2]] }
    END { for (id in gone) if (gone[id] in is_here) print id }'); do
    me cluster forget "$id" >/dev/null
  done
}

# Nodes hear of a new cluster's slots one after the other. Later a master that is gone with its slots does not take the others out of
# service.
knows_all_slots() { [ -e /data/whole ] || { [ "$(slots_assigned 127.0.0.1)" = 16384 ] && touch /data/whole; }; }
is_ready() {
  me cluster info | grep -q '^cluster_state:ok' && knows_all_slots &&
    { me info replication | grep -q '^master_link_status:up' || serves_slots; }
}
serves_slots() { me cluster nodes | awk '$3 ~ /myself,master/ && NF > 8 { found = 1 } END { exit !found }'; }

# A replica takes over in agreement with its master, which holds writes up until it has all of them.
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
