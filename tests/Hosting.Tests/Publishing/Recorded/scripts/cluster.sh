#!/bin/sh
# Starts a node of cluster, then forms and repairs the topology. Usage: sh FILE [start|ready|alive|leave|resized].
# shellcheck disable=SC2034,SC2317,SC2329
# If this file was saved with CRLF line endings, line_end contains a CR, and the script reruns itself with the CRs removed.
line_end=
[ -z "$line_end" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # This comment absorbs the CR on this line.

server_group='cluster'
port='6379'
server='redis-server'
arguments=''
server_port='6379'
idle_port='6379'
sentinel_port='26379'
user_passwords=''

# Functions for logging, naming and querying nodes.
# shellcheck disable=SC2153 # NODE is an environment variable.
node=$NODE

# The first process of a container ignores signals that it doesn't handle.
[ "${1-start}" != start ] || trap 'exit 0' TERM INT

log() { echo "$node: $*"; }
refuse_to_start() { log "cannot start: $*" && exit 1; }

# Prints the reason why a check failed, and fails.
because() { echo "$*" && return 1; }

# save_file PATH: replaces a file with standard input, so that neither a reader nor a crash sees partial contents.
save_file() { cat >"$1.new" && mv -f "$1.new" "$1"; }

# The path of the configuration file encodes the node's machine and zone, so that other nodes and clients can read them from INFO.
configuration=/tmp/${MACHINE:+placement/$MACHINE/${ZONE:--}/}node.conf

# The scripts identify nodes by short names, such as cache-1. On Kubernetes, nodes announce fully qualified host names instead, such as
# cache-1.cache.shop.svc.cluster.local, which resolve in every namespace and for every pod of the StatefulSet.
domain=
if [ -n "${AGENT_DIRECTORY-}" ]; then
  while read -r _ entry _; do
    case $entry in "$node.${node%-*}".*) domain=${entry#*.*.} ;; esac
  done </etc/hosts
fi
host_of() {
  case $1 in
    *.* | *:*) echo "$1" ;;
    *) echo "$1${domain:+.${1%-*}.$domain}" ;;
  esac
}
name_of() { if [ -n "$domain" ] && [ "${1%".$domain"}" != "$1" ]; then echo "${1%%.*}"; else echo "$1"; fi; }
announced_host=$node${domain:+.${node%-*}.$domain}

contains() { case " $1 " in *" $2 "*) ;; *) return 1 ;; esac }
count() { echo "$1" | awk '{ print NF }'; }
peers() { for peer in $nodes; do [ "$peer" = "$node" ] || echo "$peer"; done; }
is_first_node() { [ "$node" = "${nodes%% *}" ]; }

# query NODE COMMAND...: sends a command and prints the reply, or nothing if the server doesn't reply within two seconds. To send a secret,
# use 'query NODE -x COMMAND...' and pass the last argument on standard input, because process arguments are visible to all users.
reply_timeout=2
query() { query_port "$port" "$@"; }
query_self() { query 127.0.0.1 "$@"; }
query_server() { query_port "$server_port" "$@"; }
query_sentinel() { query_port "$sentinel_port" "$@"; }
query_port() {
  target_port=$1 target=$2
  shift 2
  [ "$target" = 127.0.0.1 ] || target=$(host_of "$target")
  send "$target" "$target_port" "$@" 2>/dev/null
}
send() {
  target=$1 target_port=$2
  shift 2
  cli -h "$target" -p "$target_port" "$@" | tr -d '\r'
}
cli() { timeout "$reply_timeout" redis-cli "$@"; }

# with_timeout SECONDS COMMAND...: runs a command whose queries take longer than usual.
with_timeout() {
  usual_timeout=$reply_timeout reply_timeout=$1
  shift
  "$@"
  set -- $?
  reply_timeout=$usual_timeout
  return "$1"
}

# Prints the value of an INFO field.
field() { sed -n "s/^$1://p"; }

# Prints "master", or "slave MASTER_HOST LINK_STATE", or nothing if the node doesn't report a role.
role_of() { query_server "$1" role | awk '{ line[NR] = $0 } END { if (line[1] == "master") print "master"
  else if (line[1] == "slave") print "slave", line[2], line[4] }'; }

# Reads and validates the secrets in the container's environment.

# Strip trailing line breaks from secrets, as RedisLib does. Secrets created with echo or an editor often end with one.
line_breaks=$(printf '\n\r')
trimmed() { printf %s "${1%"${1##*[!"$line_breaks"]}"}"; }
secret() { quoted "$(trimmed "$(printenv "$1")")"; }

# Escapes a value for use inside double quotes in a configuration file.
quoted() { printf %s "$1" | sed 's/[\\"]/\\&/g'; }

read_secrets() {
  [ -z "${PEER_SECRET-}" ] || PEER_SECRET=$(trimmed "$PEER_SECRET")
  case ${REDIS_PASSWORD-}${PEER_SECRET-} in
    *["$line_breaks"]*) refuse_to_start 'REDIS_PASSWORD or PEER_SECRET contains a line break. Use a single-line value.' ;;
  esac
  # Reject empty secrets. An empty password would let any client connect.
  if [ -z "${REDIS_PASSWORD-none}" ] || [ -z "${PEER_SECRET-none}" ]; then
    refuse_to_start 'REDIS_PASSWORD or PEER_SECRET is empty. Fill in all values in the published .env files.'
  fi
  for variable in $user_passwords; do
    case $(secret "$variable") in
      '' | *["$line_breaks"]*) refuse_to_start "$variable is empty or contains a line break. Use a single-line value." ;;
    esac
  done
  password=$(quoted "${REDIS_PASSWORD-}")
  peer_secret=$(quoted "${PEER_SECRET-}")
}

# redis-cli reads its password from REDISCLI_AUTH.
if [ -n "${REDIS_PASSWORD-}" ]; then
  REDIS_PASSWORD=$(trimmed "$REDIS_PASSWORD")
  export REDISCLI_AUTH="$REDIS_PASSWORD"
fi

# Probes run every few seconds, so they skip the work that only the server needs.
case ${1-} in
  ready | alive) ;;
  *) read_secrets ;;
esac

# Supports password rotation during a rolling update. The data volume holds only the hash of the password. An updated node accepts that
# previous password until its next restart, and the other nodes use it to read the new password from the updated node and accept it too.
hash_file=/data/password.sha256
plaintext_file=/data/password # Written by version 0.3 and earlier.
previous_hash='' previous_password=''

sha256() { printf %s "$1" | sha256sum | cut -c 1-64; }

rotate_password() {
  previous_password=$(cat "$plaintext_file" 2>/dev/null)
  previous_hash=$(cat "$hash_file" 2>/dev/null)
  [ -z "$previous_password" ] || previous_hash=$(sha256 "$previous_password")
  if [ -z "$password" ] || [ "$previous_hash" = "$(sha256 "$REDIS_PASSWORD")" ]; then previous_hash='' previous_password=''; fi
  [ -z "$password" ] || save_hash "${previous_hash:-$(sha256 "$REDIS_PASSWORD")}"
  rm -f "$plaintext_file"
}
save_hash() { [ "$(cat "$hash_file" 2>/dev/null)" = "$1" ] || (umask 077 && echo "$1" | save_file "$hash_file"); }

previous_password_settings() {
  [ -z "$previous_hash" ] || printf 'user default on ~* &* +@all ">%s" "#%s"\n' "$password" "$previous_hash"
}

exchange_passwords() {
  [ -n "$password" ] || return 0
  [ -z "$previous_password" ] || push_password
  # Keep the previous hash until the other nodes have read the new password, in case this node restarts before then.
  [ -z "$previous_hash" ] || is_rejected_by_peer || save_hash "$(sha256 "$REDIS_PASSWORD")"
  was_password_rejected || return 0
  for peer in $servers; do query_server "$peer" config get requirepass | accept_password requirepass; done
  for peer in $sentinels; do query_sentinel "$peer" sentinel config get sentinel-pass | accept_password sentinel-pass; done
}

# Tries the new password on every node. A node that rejects it then looks for the new password.
is_rejected_by_peer() {
  {
    for peer in $servers; do query_server "$peer" ping; done
    for peer in $sentinels; do query_sentinel "$peer" ping; done
  } | awk '/NOAUTH|WRONGPASS/ { found = 1 } END { exit !found }'
}

# Succeeds if this server has recently rejected a client, which may be an updated node.
rejection_seconds=30
was_password_rejected() {
  query_self acl log 1 | awk -v limit=$rejection_seconds 'key == "age-seconds" && $0 + 0 < limit { found = 1 } { key = $0 }
    END { exit !found }'
}

# accept_password SETTING: reads another node's reply to CONFIG GET, and adds its password to this server's default user.
accept_password() {
  if read -r setting && [ "$setting" = "$1" ] && IFS= read -r value && [ -n "$value" ] && [ "$value" != "$REDIS_PASSWORD" ]; then
    printf '>%s' "$value" | query_self -x acl setuser default >/dev/null
  fi
}

# Adds the new password to nodes that still run version 0.3 or earlier, because they don't read it themselves.
push_password() {
  for peer in $servers; do push_password_with query_server "$peer"; done
  for peer in $sentinels; do push_password_with query_sentinel "$peer"; done
}
push_password_with() {
  [ "$("$1" "$2" ping)" = PONG ] ||
    printf '>%s' "$REDIS_PASSWORD" | REDISCLI_AUTH=$previous_password "$1" "$2" -x acl setuser default >/dev/null
}

# Azure Container Apps runs a new revision alongside the old one until the new one is ready, and both mount the same data directory. The
# latest revision takes ownership of the directory. The old revision fails over and exits, and waits here if it is restarted.
revision=${CONTAINER_APP_REVISION-}
revisions=/data/revisions
is_last_revision() { [ -z "$revision" ] || [ "$(tail -n 1 $revisions)" = "$revision" ]; }
lock_data_directory() {
  [ -n "$revision" ] || return 0
  grep -qsx "$revision" $revisions || echo "$revision" >>$revisions
  until is_last_revision; do sleep 1; done
  # Hold the lock until the server exits.
  exec 9>/data/in-use
  flock 9
}

# Starts, maintains and stops the server.

# Default implementations of the hooks that each topology can override.
write_files() { :; }       # Writes the files that the configuration refers to.
wait_to_start() { :; }     # Blocks until the server can start.
saved_settings() { :; }    # Prints the settings that the node saved before it restarted.
save_state() { :; }        # Saves the state that the node needs after a restart.
observe() { :; }           # Prints a summary of the node's state. A change triggers reconciliation.
reconcile() { :; }         # Performs one reconciliation step, and fails if more steps may be needed.
transfer_role() { :; }     # Transfers this node's role to another node before shutdown.
is_ready() { replies_to_ping PONG; } # Prints the reason if it fails.

# Default implementations of the hooks that shape.sh overrides if the topology can be resized.
load_shape() { :; }
wait_until_member() { :; }
wait_for_removal() { :; }
maintain_once() { reconcile; }

replies_to_ping() {
  reply=$(query_self ping)
  contains "$1" "${reply%% *}" || because "${reply:-the server did not reply to PING within $reply_timeout seconds}"
}

start() {
  write_files
  wait_until_member
  lock_data_directory
  set_aside_removed_data
  rotate_password
  wait_to_start
  start_server
  maintain &
  loop_pid=$!
  is_stopping=
  trap stop TERM INT
  trap stop_server USR1
  # A signal interrupts 'wait' without stopping the server, so keep waiting until the server exits.
  while is_server_running; do
    wait "$server_pid"
    status=$?
  done
  kill "$loop_pid" 2>/dev/null
  save_state
  if is_removed && [ -z "$is_stopping" ]; then exec sh "$0"; fi
  exit "${status-1}"
}

start_server() {
  saved=$(saved_settings)
  mkdir -p "${configuration%/*}"
  (umask 077 && { settings && previous_password_settings && echo "$saved"; } >"$configuration")
  # shellcheck disable=SC2086 # Each word is an argument.
  $server "$configuration" $arguments &
  server_pid=$!
}
is_server_running() { kill -0 "$server_pid" 2>/dev/null; }

# Reconciles the topology every second while there is work to do, and otherwise every 10 seconds or when the node's state changes.
maintain() {
  until is_removed; do
    observed=$(observe)
    if maintain_once; then pause=10; else pause=1; fi
    exchange_passwords
    idle $pause
    is_last_revision || kill -TERM $$
  done
  kill -USR1 $$
}
idle() {
  idle_seconds=$1 idle_shape=${shape-}
  while [ "$idle_seconds" -gt 0 ] && ! is_removed; do
    sleep 1
    idle_seconds=$((idle_seconds - 1))
    save_state
    load_shape
    [ "$idle_shape" = "${shape-}" ] && [ "$observed" = "$(observe)" ] || return 0
  done
}

# Handles SIGTERM: allows 15 seconds for a graceful failover, and then stops the server.
stop() {
  trap : TERM INT USR1
  is_stopping=yes
  wait_for_removal
  kill "$loop_pid" 2>/dev/null
  is_removed || timeout 15 sh "$0" leave
  status=0
  stop_server
}

# Keeps sending SIGTERM, because redis-server won't exit while it writes its first AOF after a synchronization. Kills the server after
# 45 seconds, because a pod's grace period is too long to wait for.
stop_server() {
  kill -TERM "$server_pid" 2>/dev/null
  (
    for _ in 1 2 3 4 5 6 7 8 9; do sleep 5 && kill -TERM "$server_pid" || exit; done
    kill -KILL "$server_pid"
  ) 2>/dev/null &
}

# A node is marked as removed only after the topology has stopped depending on it. If the node is added again, it starts empty. Its old
# files stay in /data/removed until the next time that happens.
removed_marker=/data/is-removed
is_removed() { [ -e $removed_marker ]; }
mark_as_removed() { log 'removed from the topology' && rm -rf /data/removed && : >$removed_marker; }
set_aside_removed_data() {
  is_removed || return 0
  mkdir -p /data/removed
  for file in /data/*; do
    case $file in
      /data/removed | /data/lost+found | /data/shape | "$removed_marker" | "$hash_file" | "$revisions" | /data/in-use) ;;
      *) mv "$file" /data/removed/ || refuse_to_start "failed to move $file to /data/removed." ;;
    esac
  done
  rm $removed_marker
  log 'starting empty, because this node was removed earlier; its old files are in /data/removed'
}

run() {
  case ${1-start} in
    start) start ;;
    ready) is_ready ;;
    alive) replies_to_ping 'PONG LOADING MASTERDOWN BUSY' ;;
    leave) load_shape && transfer_role ;;
    resized) is_resized "${2-}" ;;
    *) because "unknown command: $1" ;;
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
cluster-announce-hostname $announced_host
cluster-allow-replica-migration no
END
}

# Functions for a Redis Cluster node. Nodes track each other by IP address and node ID. The address can change on every restart, and the ID
# changes if the volume is lost. A CLUSTER NODES line has the format: id ip:port@bus,name flags master ping pong epoch link slot...
address_of() { getent ahostsv4 "$(host_of "$1")" | awk '{ print $1; exit }'; }
# Clients connect to IP addresses, so the announced host name only identifies the node.
announced_host=$node
slots_assigned() { query "$1" cluster info | field cluster_slots_assigned; }

# Replicas synchronize with any server at their master's address, even one that has lost its data. A node without data therefore waits until
# a replica has taken over its slots. If it had no replica, it reclaims the slots without their keys. While waiting, it runs a placeholder
# server that responds but serves no data, so that the nodes of a new cluster can detect each other.
lost_slots=/data/lost-slots
wait_to_start() {
  address=$(address_of "$node")
  [ ! -s /data/nodes.conf ] || return 0
  placeholder_settings | $server - >/dev/null &
  placeholder_pid=$!
  trap 'kill $placeholder_pid; exit' TERM INT
  log "no data found; waiting until it is safe to join the cluster"
  until can_join; do sleep 1; done
  kill $placeholder_pid
  wait $placeholder_pid
  trap 'exit 0' TERM INT
}
placeholder_settings() {
  settings | grep -E '^(port |tls-)'
  echo 'protected-mode no'
  echo 'save ""'
  echo "replicaof 127.0.0.1 $idle_port"
  [ -z "$password" ] || printf 'requirepass "%s"\nmasterauth "%s"\n' "$password" "$password"
}
can_join() {
  members=0 unreachable=0
  for peer in $(peers); do
    if [ -n "$(slots_assigned "$peer")" ]; then
      members=$((members + 1))
      query "$peer" cluster nodes | awk -v name="$node" '
        { split($2, at, ","); has_replica[$4] }
        at[2] == name && $3 !~ /fail/ { is_taken = 1 }
        at[2] == name && NF > 8 {
          lost = $1
          if ($3 !~ /fail(,|$)/) is_taken = 1
          for (i = 9; i <= NF; i++) { split($i, range, "-"); slots = slots range[1] " " (range[2] == "" ? range[1] : range[2]) " " }
        }
        END { if (is_taken || lost in has_replica) exit 1; printf "%s", slots }' >$lost_slots || return 1
    elif [ -z "$(query "$peer" role)" ]; then
      unreachable=$((unreachable + 1))
    fi
  done
  [ $members -gt 0 ] || [ $unreachable = 0 ]
}

reconcile() {
  [ -n "$(slots_assigned 127.0.0.1)" ] || return 1
  meet_peers
  has_met_peers=$?
  reclaim_slots && follow_master_address && forget_old_ids && repair_layout && return $has_met_peers
}

# Sends CLUSTER MEET to each peer that isn't connected at its current IP address.
meet_peers() {
  known=$(query_self cluster nodes)
  sent_meet=0
  for peer in $(peers); do
    at=$(address_of "$peer")
    [ -n "$at" ] || continue
    echo "$known" |
      awk -v at="$at:$port@" 'index($2, at) == 1 && $3 !~ /fail|noaddr|handshake/ && $8 == "connected" { found = 1 }
        END { exit !found }' ||
      { sent_meet=1 && query_self cluster meet "$at" "$port" >/dev/null; }
  done
  return $sent_meet
}

# Reclaims the slots that this node owned before it lost its data. Bump the epoch first, because the claim with the highest epoch wins.
reclaim_slots() {
  [ -s $lost_slots ] || return 0
  # shellcheck disable=SC2046 # Each number is an argument.
  query_self cluster bumpepoch >/dev/null && [ "$(query_self cluster addslotsrange $(cat $lost_slots))" = OK ] && rm $lost_slots &&
    log 'reclaimed its hash slots, but their keys were lost'
}

# A replica keeps using its master's old IP address, so attach it again if the address has changed.
follow_master_address() {
  master=$(query_self cluster nodes | awk -v master_ip="$(query_self info replication | field master_host)" '
    { split($2, at, ":"); if ($3 !~ /fail|noaddr/) address[$1] = at[1] }
    $3 ~ /myself,slave/ { my_master = $4 }
    END { if (master_ip != "" && my_master in address && address[my_master] != master_ip) print my_master }')
  [ -z "$master" ] || { log "replicating from $master" && query_self cluster replicate "$master" >/dev/null && return 1; }
}

# Forgets the old IDs of nodes that lost their data and rejoined with a new ID.
forget_old_ids() {
  for id in $(query_self cluster nodes | awk '$3 ~ /fail/ && NF == 8 { split($2, at, ","); failed[$1] = at[2] }
    $3 !~ /fail/ { split($2, at, ","); is_live[at[2]] }
    END { for (id in failed) if (failed[id] in is_live) print id }'); do
    query_self cluster forget "$id" >/dev/null
  done
}

# In a new cluster, a node isn't ready until it has learned about all slots. The check is skipped after it first succeeds, so that losing a
# master and its slots doesn't make the other nodes unready.
knows_all_slots() { [ -e /data/whole ] || { [ "$(slots_assigned 127.0.0.1)" = 16384 ] && touch /data/whole; }; }
is_ready() {
  case $(query_self cluster info) in
    *cluster_state:ok*) knows_all_slots || because "the node doesn't know the owners of all hash slots yet" || return ;;
    *cluster_state:*) because "the cluster hasn't formed, or a majority of its masters is unreachable" || return ;;
    *) replies_to_ping PONG && because 'the node has no data and is waiting until it can safely join the cluster' || return ;;
  esac
  serves_slots || query_self info replication | grep -q '^master_link_status:up' ||
    because "the node has no hash slots and hasn't synchronized with a master"
}
serves_slots() { query_self cluster nodes | awk '$3 ~ /myself,master/ && NF > 8 { found = 1 } END { exit !found }'; }

# Runs a manual failover to the most up-to-date replica. The master pauses writes until the replica has caught up.
transfer_role() {
  pause_resharding
  while serves_slots; do
    replica=$(query_self info replication | awk -F '[=,]' '/state=online/ && $8 >= offset + 0 { offset = $8; ip = $2 } END { print ip }')
    [ -n "$replica" ] || return 0
    query "$replica" cluster failover >/dev/null
    sleep 1
  done
}
pause_resharding() { :; }

# Decides how to bring a cluster closer to its shape. plan_step has no side effects. It reads one line for each node:
#   ID NAME STATE IS_MEMBER MASTER_ID SLOTS MACHINE ZONE
# STATE is up, syncing or down, IS_MEMBER is 0 for a node that is being removed, and '-' stands for no master or an unknown placement.
# It prints the next step:
#   assign NAME...                   divide the hash slots of a new cluster among these nodes
#   replicate NAME MASTER_ID MASTER  make a node a replica
#   detach NAME                      turn a replica into an empty master, for a new shard
#   grow ID... | shrink ID...        move hash slots so that exactly these masters share them
#   promote NAME | spread NAME       fail over to a replica, because its master is being removed or shares a machine with other masters
#   forget ID...                     remove nodes from the cluster
#   wait REASON | complete
# The arguments are the number of shards, and whether existing hash slots may be moved (1 or 0).
plan_step() {
  awk -v wanted="$1" -v can_reshard="$2" "$plan_placement$plan_shards$plan_replicas"'
    { id[NR] = $1; name[NR] = $2; state[NR] = $3; member[NR] = $4; master_id[NR] = $5; slots[NR] = $6; machine[NR] = $7; zone[NR] = $8 }
    { index_of[$1] = NR }
    function step(text) { print text; exit }
    END {
      for (n = 1; n <= NR; n++) {
        parent[n] = master_id[n] == "-" ? n : index_of[master_id[n]] + 0
        if (slots[n]) owners++
        if (slots[n] && state[n] == "down") is_lost[name[lost = n]]
        if (member[n] && state[n] != "up") unsettled = n
        if (member[n] && state[n] == "down") absent = n
      }
      if (!owners && absent) step("wait waiting for " name[absent] " to start")
      if (!can_reshard && owners) wanted = owners
      choose_shards()
      if (!owners) step(shards == wanted ? "assign" list(name) : "wait waiting for enough nodes to form " wanted " shards")
      attach_free_node()
      if (absent) protect_lone_masters()
      if (lost && !member[lost])
        step("wait " name[lost] " stopped before its hash slots were moved. Unless a replica takes over, restore the previous size.")
      if (lost || unsettled) step("wait waiting for " name[lost ? lost : unsettled] (lost || absent ? " to respond" : " to synchronize"))
      if (shards < wanted) detach_replica()
      if (owners > wanted) step("shrink" list(id))
      balance_replicas()
      if (owners < wanted) { forget_removed(0); step("grow" list(id)) }
      if (can_reshard) replace_removed_masters()
      separate_copies()
      if (can_reshard) forget_removed(1)
      spread_masters()
      step("complete")
    }'
}

# A shard is identified by the index of its master. Only nodes that remain in the topology count as its copies.
plan_placement='
  function copies(s,  n, total) { for (n = 1; n <= NR; n++) total += member[n] && parent[n] == s; return total + 0 }
  function is_confined(s, place,  n, only) {
    for (n = 1; n <= NR; n++) if (member[n] && parent[n] == s) {
      if (place[n] == "-" || only != "" && place[n] != only) return 0
      only = place[n]
    }
    return copies(s) > 1
  }
  # Rates the whole layout. A shard on a single machine is worse than any number of shards in a single zone.
  function risk(  s, total) { for (s in is_shard) total += NR * is_confined(s, machine) + is_confined(s, zone); return total + 0 }
  function risk_after_move(n, s,  old, result) { old = parent[n]; parent[n] = s; result = risk(); parent[n] = old; return result }
  function masters_at(place, value,  s, total) { for (s in is_shard) total += value != "-" && place[s] == value; return total + 0 }
'

plan_shards='
  function list(values,  s, text) { for (s = 1; s <= NR; s++) if (s in is_shard) text = text " " values[s]; return text }
  # Ranks a master as a shard to keep. Masters with slots come first, and among them, those that need no failover. A master that was
  # partly drained ranks lower, so that an interrupted resize continues with the same masters.
  function rank(n) {
    if (slots[n]) return 1000000 * (1 + member[n] + (copies(n) > 0)) + slots[n]
    if (!member[n] || state[n] == "down") return 0
    return 10000 + 1000 * (copies(n) > 1) - 20 * masters_at(machine, machine[n]) - masters_at(zone, zone[n])
  }
  function choose_shards(  n, best) {
    for (shards = 0; shards < wanted; shards++) {
      best = 0
      for (n = 1; n <= NR; n++) if (parent[n] == n && !(n in is_shard) && rank(n) > (best ? rank(best) : 0)) best = n
      if (!best) return
      is_shard[best]
    }
  }
  function detach_replica(  n, best) {
    for (n = 1; n <= NR; n++) if (member[n] && parent[n] != n && (!best || copies(parent[n]) >= copies(parent[best]))) best = n
    step(best ? "detach " name[best] : "wait there are too few nodes for " wanted " shards")
  }
  function replace_removed_masters(  n) {
    for (n = 1; n <= NR; n++) if (member[n] && parent[n] in is_shard && !member[parent[n]]) step("promote " name[n])
  }
  function forget_removed(includes_copies,  n, ids) {
    for (n = 1; n <= NR; n++) if (!member[n] && !slots[n] && (includes_copies || !slots[parent[n]])) ids = ids " " id[n]
    if (ids) step("forget" ids)
  }
  # A failover needs the votes of a majority of the masters, so a majority has to survive the loss of any one machine or zone.
  function spread_masters() { spread_over(machine); spread_over(zone) }
  function spread_over(place,  n, s, crowd) {
    for (n = 1; n <= NR; n++) if (member[n] && (s = parent[n]) != n && s in is_shard && place[n] != "-") {
      crowd = masters_at(place, place[s])
      if (crowd * 2 < shards || masters_at(place, place[n]) + 1 >= crowd) continue
      if (masters_at(machine, machine[n]) < masters_at(machine, machine[s])) step("spread " name[n])
    }
  }
'

plan_replicas='
  function replicate(n, s) { step("replicate " name[n] " " id[s] " " name[s]) }
  # A node that has lost its data is not free while its old ID owns slots, because it may have to reclaim them.
  function is_free(n) { return member[n] && state[n] != "down" && !(parent[n] in is_shard) && !slots[parent[n]] && !(name[n] in is_lost) }
  function is_movable(n) { return member[n] && parent[n] != n && parent[n] in is_shard }
  function unpaired_on(value,  n, total) {
    for (n = 1; n <= NR; n++) total += machine[n] == value && (is_free(n) || n in is_shard && copies(n) < 2)
    return total + 0
  }
  # Attaches a node to a shard with the fewest copies. Crowded machines go first, so that their nodes are not left with only each other.
  function attach_free_node(  n, s, cost, least, best, target) {
    for (n = 1; n <= NR; n++) if (is_free(n)) for (s = 1; s <= NR; s++) if (s in is_shard && state[s] != "down") {
      cost = (copies(s) * NR * NR + risk_after_move(n, s)) * 2 * NR - unpaired_on(machine[n]) - unpaired_on(machine[s])
      if (!best || cost < least) { least = cost; best = n; target = s }
    }
    if (best && (shards == wanted || !can_reshard)) replicate(best, target)
  }
  function balance_replicas(  n, s, cost, least, best, target) {
    for (n = 1; n <= NR; n++) if (is_movable(n)) for (s = 1; s <= NR; s++) if (s in is_shard && copies(parent[n]) > copies(s) + 1) {
      cost = copies(s) * NR * NR + risk_after_move(n, s)
      if (!best || cost < least) { least = cost; best = n; target = s }
    }
    if (best) replicate(best, target)
  }
  function replicas_in(s, wanted_state,  n, total) {
    for (n = 1; n <= NR; n++) total += n != s && member[n] && parent[n] == s && state[n] == wanted_state
    return total + 0
  }
  # Moves a replica to a master whose own replicas are down, if the shard that it leaves keeps a synchronized one.
  function protect_lone_masters(  n, s, best) {
    for (s = 1; s <= NR; s++) if (s in is_shard && slots[s] && state[s] == "up" && !replicas_in(s, "up") && !replicas_in(s, "syncing")) {
      for (n = 1; n <= NR; n++) if (is_movable(n) && state[n] == "up" && state[parent[n]] == "up" && replicas_in(parent[n], "up") > 1)
        if (!best || machine[best] == machine[s]) best = n
      if (best) replicate(best, s)
    }
  }
  # Starts to exchange two replicas if that lowers the risk. After the first has synchronized, balance_replicas moves the second.
  function separate_copies(  now, n, other, home, after) {
    now = risk()
    for (n = 1; n <= NR; n++) if (is_movable(n) && (is_confined(parent[n], machine) || is_confined(parent[n], zone)))
      for (other = 1; other <= NR; other++) if (is_movable(other) && parent[other] != parent[n]) {
        home = parent[n]; parent[n] = parent[other]
        after = copies(parent[n]) > copies(home) + 1 ? risk_after_move(other, home) : now
        parent[n] = home
        if (after < now) replicate(n, parent[other])
      }
  }
'

# Assigns slots and replicas. One node, the coordinator, describes the cluster to plan_step and performs the step that it returns. Each
# step starts from what the nodes report, so the work continues after any crash.

# The coordinator is the first node that this node doesn't consider failed.
is_coordinator() {
  for member in $nodes; do
    [ "$member" != "$node" ] || return 0
    query_self cluster nodes | awk -v name="$member" '{ split($2, at, ",") }
      at[2] == name { if ($3 ~ /fail(,|$)/) failed = 1; else live = 1 }
      END { exit live || !failed }' || return 1
  done
}

repair_layout() {
  is_coordinator || return 0
  result=$(change_layout "${masters-}" 0)
  is_repaired=$?
  [ -z "$result" ] || [ "$result" = "${last_result-}" ] || log "$result"
  last_result=$result
  return "$is_repaired"
}

# Prints the input of plan_step. A node knows its own role and slots best, so gossip is used only for nodes that don't respond.
describe_cluster() {
  view=$(query_self cluster nodes | awk '$3 !~ /handshake/')
  for member in $nodes; do echo "$view" | grep -qE "^[^ ]* [^ ,]*,${member}[ ,]" || echo "$member $member down 1 - 0 - -"; done
  echo "$view" | sort -t , -k 2 | while read -r id at flags rest; do
    case $flags in
      *fail* | *noaddr*) report= ;;
      *) report=$(query "${at%%:*}" cluster nodes </dev/null | grep "^$id [^ ]* myself") ;;
    esac
    {
      echo "${report:-$id $at $flags $rest}"
      [ -z "$report" ] || query "${at%%:*}" info server replication </dev/null
    } | describe_node
  done
}
describe_node() {
  awk -v members=" $nodes " '
    NR == 1 {
      split($2, at, ","); id = $1; master = $4
      for (i = 9; i <= NF; i++) if ($i !~ /^\[/) slots += split($i, range, "-") == 2 ? range[2] - range[1] + 1 : 1
    }
    /^config_file:\/tmp\/placement\// { split($0, path, "/") }
    /^role:/ { state = $0 == "role:master" ? "up" : "syncing" }
    /^master_link_status:up/ { state = "up" }
    function known(value) { return value == "" ? "-" : value }
    END {
      is_member = index(members, " " at[2] " ") > 0
      print id, known(at[2]), (state ? state : "down"), is_member, master, slots + 0, known(path[4]), known(path[5])
    }'
}

# change_layout SHARDS CAN_RESHARD: performs one step. Prints what it did or is waiting for, and succeeds if nothing is left to do.
change_layout() {
  layout=$(describe_cluster)
  # shellcheck disable=SC2046 # Each word is an argument.
  set -- $(echo "$layout" | plan_step "$1" "$2")
  action=${1-wait}
  [ $# = 0 ] || shift
  [ "$action" = spread ] || rm -f $spread_file
  case $action in
    complete) return 0 ;;
    wait) echo "$*" ;;
    assign) assign_slots "$@" ;;
    replicate) echo "making $1 a replica of $3: $(query "$1" cluster replicate "$2")" ;;
    spread) spread_masters "$1" ;;
    *) "${action}_step" "$@" ;;
  esac
  return 1
}

# Assigns the slots of a new cluster, unless a node already knows of any.
assign_slots() {
  for member in $nodes; do [ "$(slots_assigned "$member")" = 0 ] || because 'waiting for the nodes to meet' || return; done
  first=0 number=0
  for member; do
    number=$((number + 1))
    next=$((16384 * number / $#))
    query "$member" cluster addslotsrange $first $((next - 1)) >/dev/null
    first=$next
  done
  echo "assigned the hash slots to $*"
}

# Waits before it fails over, because the replica may be a former master that has just handed over its role and is about to exit.
spread_file=/tmp/spread
spread_delay=20
spread_masters() {
  { read -r candidate since <$spread_file; } 2>/dev/null
  if [ "${candidate-}" != "$1" ]; then
    echo "$1 $(date +%s)" >$spread_file
  elif [ $(($(date +%s) - since)) -ge $spread_delay ]; then
    rm $spread_file
    query "$1" cluster failover >/dev/null
  fi
  echo "promoting $1, because too many masters share a machine or zone"
}

# Resizes a running topology. The script contains no counts. It reads them from a shape file with the format:
#   SERVERS SENTINELS REPLICAS_PER_SHARD
# On Kubernetes, the pod's agent writes the file. In Docker Compose, the first server writes it to a volume that all nodes share. A node
# whose number exceeds the size of its group keeps serving until the topology no longer depends on it.
agent=${AGENT_DIRECTORY-}
shape_file=${agent:-/var/tmp}/shape
saved_shape_file=/data/shape
progress_file=/tmp/resize-progress
shape=

# Default implementations of the hooks that each topology can override. The first two print the reason if they fail.
resize() { :; }           # Runs on the first node. Performs one step toward the shape, and succeeds if the topology has that shape.
leave_topology() { :; }   # Runs on a node outside the shape. Performs one step, and succeeds if the node can be removed.
current_primary() { :; }  # Prints the name of the primary, if the topology has one and this node knows it.

load_shape() {
  if [ -s "$shape_file" ]; then set -- "$shape_file"; else set -- $saved_shape_file; fi
  [ -s "$1" ] && read -r server_count sentinel_count replicas_per_shard <"$1" || return 1
  [ "$shape" != "$server_count $sentinel_count $replicas_per_shard" ] || return 0
  shape="$server_count $sentinel_count $replicas_per_shard"
  servers=$(numbered "$server_group" "$server_count")
  sentinels=$(numbered "$server_group-sentinel" "$sentinel_count")
  if [ "${node%-*}" = "$server_group" ]; then nodes=$servers; else nodes=$sentinels; fi
}
numbered() { awk -v group="$1" -v size="$2" 'BEGIN { for (i = 1; i <= size; i++) printf "%s%s-%d", (i > 1 ? " " : ""), group, i }'; }
is_member() { contains "$nodes" "$node"; }

# Succeeds if a host is, or has been, one of the topology's servers, as opposed to a replica that someone attached from outside.
is_own_server() { name_of "$1" | grep -qx "$server_group-[0-9]*"; }

# Saves the shape for a later start while the Kubernetes API is unreachable.
save_shape() { [ "$(cat $saved_shape_file 2>/dev/null)" = "$shape" ] || echo "$shape" | save_file $saved_shape_file; }

# Waits until the node belongs to the topology, or has belonged to it and still has to hand over its data.
shape_timeout=10
wait_until_member() {
  [ -z "$agent" ] || { rm -f "$agent/heartbeat" "$agent/primary" && trap 'echo 0 | save_file "$agent/heartbeat"' EXIT; }
  [ -z "${NODE_SHAPE-}" ] || echo "$NODE_SHAPE" | save_file "$shape_file"
  rm -f $progress_file
  wait_for_file "$shape_file" $shape_timeout
  can_start || log "waiting to be added to the topology${agent:+; if this persists, see the log of the agent container}"
  until can_start; do sleep 1; done
  ! is_member || save_shape
}
can_start() { load_shape && { is_member || { [ -e $saved_shape_file ] && ! is_removed; }; }; }
wait_for_file() { while [ ! -e "$1" ] && [ "$2" -gt 0 ]; do sleep 1 && set -- "$1" $(($2 - 1)); done; }

maintain_once() {
  load_shape
  if is_member; then
    save_shape
    reconcile
    reconciled=$?
    report_primary && { ! is_first_node || track resize; } && return $reconciled
  else
    report_primary
    track leave_topology && mark_as_removed
    return 1
  fi
}

# track HOOK: runs a resize hook, records its result for is_resized, and logs the reason for a failure once.
track() {
  progress=$("$1")
  result=$?
  [ $result != 0 ] || progress=complete
  [ "$progress" = "${last_progress-complete}" ] || log "resize: $progress"
  last_progress=$progress
  save_progress "$progress"
  return $result
}
save_progress() { printf '%s\n%s\n' "$shape" "$1" | save_file $progress_file; }

# Reports a step before it starts, because it takes long.
announce_step() { log "resize: $1" >&2 && save_progress "$1"; }

# is_resized [SHAPE]: succeeds if the topology has the specified shape, or by default the shape that this node knows.
is_resized() {
  load_shape
  is_first_node || because "only ${nodes%% *} tracks the progress of a resize" || return
  [ "$(head -n 1 $progress_file 2>/dev/null)" = "${1:-$shape}" ] || because "$node hasn't started to apply the new size" || return
  progress=$(sed 1d $progress_file)
  echo "$progress"
  [ "$progress" = complete ]
}

# Tells the agent which pod the primary Service should select. Fails if a master isn't confirmed yet, so that the check repeats soon.
report_primary() {
  [ -n "$agent" ] || return 0
  primary=$(current_primary)
  echo "$primary" | save_file "$agent/primary"
  [ -n "$primary" ] || [ "$observed" != master ]
}

# Delays shutdown while this node is being removed. Kubernetes terminates a pod as soon as its StatefulSet shrinks, and doesn't restart its
# containers afterward, so this function also restarts a server that crashes. Docker kills a container after a short time regardless.
removal_timeout=15
wait_for_removal() {
  if [ -z "$agent" ]; then
    load_shape && { is_member || wait_for_file $removed_marker $removal_timeout; }
    return
  fi
  # The agent keeps running while it sees a heartbeat. It confirms that the shape is current, because SIGTERM may be the result of a change.
  while date +%s | save_file "$agent/heartbeat"; do sleep 5; done &
  heartbeat_pid=$!
  trap 'kill $heartbeat_pid; echo 0 | save_file "$agent/heartbeat"' EXIT
  wait_for_file "$agent/terminating" $shape_timeout
  while load_shape && ! is_member && ! is_removed && [ ! -e "$agent/stopped" ]; do
    is_server_running || { log 'restarting the server to finish removing it' && start_server; }
    sleep 1
  done
  echo | save_file "$agent/primary"
}

# Moves hash slots with the server's atomic slot migration (Redis 8.4 or Valkey 9, and later), which is much faster than moving keys and
# never leaves a slot half moved. redis-cli still decides how many slots move between which masters.

# After this many consecutive failures, redis-cli moves the keys instead. A migration fails if its slots are written too fast to catch up.
max_migration_failures=3
migration_failures_file=/tmp/migration-failures
# The number of seconds that a node can take to reply while it's migrating.
migration_reply_timeout=30

can_migrate_atomically() {
  [ "$(cat $migration_failures_file 2>/dev/null | wc -l)" -lt $max_migration_failures ] &&
    query_self command info 'cluster|migration' 'cluster|migrateslots' | grep -q '^cluster|migrat'
}

# Carries out $moves, which is the plan of 'redis-cli --cluster rebalance'.
migrate_atomically() {
  echo "$moves" | grep . | while read -r slots source recipient; do
    with_timeout $migration_reply_timeout migrate_slots "$slots" "$source" "$recipient" </dev/null || exit
  done
}

# migrate_slots COUNT SOURCE TARGET: stops early if the shape changes.
migrate_slots() {
  cancel_migrations "$2" "$3"
  ranges=$(first_slots "$2" "$1") owned=$(first_slots "$3" 16384) initial_shape=$shape
  # shellcheck disable=SC2086 # Each number is an argument.
  case $(query "$3" cluster migration import $ranges) in
    ERR*[Uu]nknown*) query "$2" cluster migrateslots slotsrange $ranges node "$(query "$3" cluster myid)" >/dev/null ;;
  esac
  while is_migrating "$2" "$3" && load_shape && [ "$shape" = "$initial_shape" ]; do sleep 1; done
  cancel_migrations "$2" "$3"
  [ "$shape" = "$initial_shape" ] || because 'canceled a slot move, because the size has changed' || return
  ranges=$(first_slots "$3" 16384)
  if [ -n "$ranges" ] && [ "$ranges" != "$owned" ]; then
    rm -f $migration_failures_file
  else
    echo >>$migration_failures_file
    because "moving slots from $2 to $3 failed and will be retried; the logs of these nodes show the cause"
  fi
}

# first_slots NODE COUNT: prints the first and last slot of each range that makes up the node's lowest slots.
first_slots() {
  query "$1" cluster nodes | awk -v left="$2" '$3 ~ /myself,master/ {
    for (i = 9; i <= NF && left > 0; i++) if ($i !~ /^\[/) {
      last = split($i, range, "-") == 2 ? range[2] : range[1]
      if (last - range[1] >= left) last = range[1] + left - 1
      printf "%d %d ", range[1], last
      left -= last - range[1] + 1
    }
  }'
}

# The following functions send both the Redis command and the Valkey command. A server rejects the one that it doesn't know.
is_migrating() {
  for side; do query "$side" cluster migration status all; query "$side" cluster getslotmigrations; done |
    awk 'key == "state" && !/^(completed|success|failed|cancell?ed)$/ { found = 1 } { key = $0 } END { exit !found }'
}
cancel_migrations() {
  for side; do query "$side" cluster migration cancel all; query "$side" cluster cancelslotmigrations; done >/dev/null
}

# Keeps a slot move from losing keys or functions. $moves has one line for each planned move: COUNT SOURCE TARGET.

# The share of a node's memory limit, in percent, that its data may fill after a move.
max_memory_percent=90
# The number of seconds that measuring the slots of one move can take.
measuring_timeout=300
# MIGRATE blocks both masters, so the node timeout is raised for a key of this size, by one second for every 2 MiB.
slow_key_bytes=4194304
# The first file holds that timeout in milliseconds. The second has a line for each setting to restore: NODE NAME RUN_ID VALUE.
# Both can outlive an upgrade, so their names end with the version of their format.
transfer_timeout_file=/data/resharding-timeout-v1
changed_settings_file=/data/resharding-settings-v1

# has_room BYTES LARGEST_KEY CONTAINER_LIMIT: reads a node's INFO, and applies the same rule as RedisLib. The data also fills the
# replication backlog, and a key occupies a client buffer while it's received.
has_room() {
  awk -F : -v bytes="$1" -v largest="$2" -v limit="$3" -v percent=$max_memory_percent '
    function min(a, b) { return a < b ? a : b }
    function lower_limit(value) { if (value > 0 && (!limit || value < limit)) limit = value }
    { info[$1] = $2 + 0 }
    END {
      limit += 0; lower_limit(info["maxmemory"]); lower_limit(info["total_system_memory"])
      backlog = info["repl_backlog_active"] * min(bytes, info["repl_backlog_size"] - info["repl_backlog_histlen"])
      clients = info["mem_clients_normal"]
      needed = info["used_memory"] - info["mem_not_counted_for_evict"] - clients + bytes + (backlog > 0 ? backlog : 0)
      peak = needed + (largest > clients ? largest : clients)
      exit !("used_memory" in info) || bytes && limit && (needed > limit * percent / 100 || peak > limit)
    }'
}

# Returns the size of a slot and of its largest key. The size is extrapolated for very many keys, so that the node isn't blocked.
measure_script="local keys, total, largest = redis.call('cluster', 'getkeysinslot', ARGV[1], 50000), 0, 0
for _, key in ipairs(keys) do local size = (redis.call('memory', 'usage', key, 'samples', 10000) or 0) + 32
total, largest = total + size, math.max(largest, size) end
local scale = redis.call('cluster', 'countkeysinslot', ARGV[1]) / math.max(1, #keys)
return string.format('%.0f %.0f', largest + (total - largest) * scale, largest)"

# Prints TARGET BYTES LARGEST_KEY for each move. A source gives up its lowest slots first. If it can't be measured, all its data counts.
measure_moves() {
  echo "$moves" | awk 'NF { print $0, taken[$2] + 0; taken[$2] += $1 }' | while read -r slots source recipient skipped; do
    used=$(query "$source" info memory </dev/null | field used_memory)
    first_slots "$source" $((skipped + slots)) </dev/null | awk -v skip="$skipped" -v script="$(echo "$measure_script" | tr '\n' ' ')" '
      { for (i = 1; i < NF; i += 2) for (slot = $i; slot <= $(i + 1); slot++) if (++n > skip) print "eval \"" script "\" 0 " slot }' |
      with_timeout $measuring_timeout query "$source" | awk -v slots="$slots" -v recipient="$recipient" -v used="$used" '
        /^[0-9]+ [0-9]+$/ { measured++; bytes += $1; if ($2 > largest) largest = $2 }
        END { if (measured < slots) bytes = largest = used; if (bytes != "") printf "%s %.0f %.0f\n", recipient, bytes, largest }'
  done
}

recipients() { echo "$moves" | awk 'NF && !seen[$3]++ { print $3 }'; }
shard_of() { echo "$layout" | awk -v id="$(query "$1" cluster myid)" '($1 == id || $5 == id) && $3 != "down" { print $2 }'; }

# Checks that the moves fit on their targets and the targets' replicas, and saves the timeout that the largest key needs.
check_sizes() {
  sizes=$(measure_moves)
  [ "$(count "$(echo "$sizes" | tr '\n' ' ')")" = "$(count "$(echo "$moves" | tr '\n' ' ')")" ] ||
    because 'waiting for the masters to report the size of their slots' || return
  container_limit=$(cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes 2>/dev/null | head -n 1)
  for recipient in $(recipients); do
    incoming=$(echo "$sizes" | awk -v to="$recipient" '$1 == to { sum += $2; if ($3 > max) max = $3 } END { printf "%.0f %.0f", sum, max }')
    for copy in "$recipient" $(shard_of "$recipient"); do
      usage=$(query "$copy" info)
      [ -n "$usage" ] || because "waiting for $copy to respond" || return
      echo "$usage" | has_room "${incoming% *}" "${incoming#* }" "$container_limit" ||
        because "the data does not fit in $1 shards, because $copy has no room for $((${incoming% *} / 1048576)) MB more." \
          'Delete keys, raise the memory limit, or restore the previous size.' || return
    done
  done
  echo "$sizes" | awk -v slow=$slow_key_bytes '$3 > max { max = $3 } END { if (max >= slow) printf "%.0f\n", 60000 + max / 2097 }' \
    >$transfer_timeout_file
}

# Prints NAME CHECKSUM NODE for each function library of a node.
list_libraries() {
  for library in $(query "$1" function list | awk 'key == "library_name" { print } { key = $0 }'); do
    echo "$library $(query "$1" function list libraryname "$library" withcode | sed '1,/^library_code$/d' | cksum | tr ' ' -) $1"
  done
}

# Gives each target the libraries of its sources, unless that would replace one with different code. A new shard has nothing to keep.
copy_functions() {
  for recipient in $(recipients); do
    holders=$(echo "$moves" | awk -v to="$recipient" '$3 == to { print $2 }')
    [ -z "$(first_slots "$recipient" 1)" ] || holders="$holders $recipient"
    for holder in $holders; do list_libraries "$holder"; done | awk '
      $1 in code && code[$1] != $2 {
        print "the function library " $1 " has different code on " holder[$1] " and " $3 ". Load the same version on both."
        exit 1
      }
      { code[$1] = $2; holder[$1] = $3 }' || return
  done
  echo "$moves" | while read -r _ source recipient; do
    [ -z "$source" ] || copy_libraries "$source" "$recipient" </dev/null ||
      because "failed to copy the functions from $source to $recipient" || exit
  done
}
copy_libraries() {
  usage=$(query "$1" info memory)
  [ -n "$usage" ] || return
  echo "$usage" | grep -q '^number_of_libraries:[1-9]' || return 0
  cli -h "$(host_of "$1")" -p "$port" -D '' function dump >/tmp/functions &&
    [ "$(query "$2" -X payload function restore payload replace </tmp/functions)" = OK ]
}

get_setting() { query "$1" config get "$2" | awk -v name="$2" 'NR == 1 && $0 != name { exit } NR == 2'; }
run_id_of() { query "$1" info server | field run_id; }

# change_setting NODE NAME VALUE: saves the current value first, so that it's restored even after a crash.
change_setting() {
  run_id=$(run_id_of "$1") original=$(get_setting "$1" "$2")
  [ -n "$run_id" ] && [ -n "$original" ] || return
  [ "$original" != "$3" ] || return 0
  grep -q "^$1 $2 $run_id " $changed_settings_file 2>/dev/null || echo "$1 $2 $run_id $original" >>$changed_settings_file
  [ "$(query "$1" config set "$2" "$3")" = OK ]
}

# restore_setting NAME: fails if a remaining node doesn't respond. The next call tries that node again. A node that has restarted
# keeps its value, because its configuration may have changed.
restore_setting() {
  [ -s $changed_settings_file ] || return 0
  while read -r changed name saved_run_id original; do
    if [ "$name" = "$1" ]; then
      run_id=$(run_id_of "$changed" </dev/null)
      case $run_id in
        '') ;;
        "$saved_run_id") [ -z "$(query "$changed" config set "$name" "$original" </dev/null)" ] || continue ;;
        *) continue ;;
      esac
      contains "$nodes" "$changed" || continue
    fi
    echo "$changed $name $saved_run_id $original"
  done <$changed_settings_file | save_file $changed_settings_file
  ! grep -q " $1 " $changed_settings_file
}

# If the data grows during the move, a target has to reject keys instead of evicting them.
prevent_eviction() {
  for recipient in $(recipients); do
    for copy in $(shard_of "$recipient"); do
      [ "$(get_setting "$copy" maxmemory)" = 0 ] || change_setting "$copy" maxmemory-policy noeviction
    done
  done
}

# move_keys SUBCOMMAND [OPTION...]: runs redis-cli with the timeouts that the largest key needs.
move_keys() {
  [ -s $transfer_timeout_file ] || { manage_cluster "$@"; return; }
  transfer_timeout=$(cat $transfer_timeout_file)
  running=$(echo "$layout" | awk '$3 != "down" { print $2 }')
  for voter in $running; do
    current=$(get_setting "$voter" cluster-node-timeout)
    [ "${current:-0}" -ge "$transfer_timeout" ] || change_setting "$voter" cluster-node-timeout "$transfer_timeout" ||
      because "a very large key has to move, but cluster-node-timeout can't be raised on $voter. Allow CONFIG, or split the key." || return
  done
  manage_cluster "$@" --cluster-timeout "$transfer_timeout"
  set -- $?
  # The replicas are blocked next, while they apply the key.
  for _ in 1 2; do
    sleep 2
    for voter in $running; do with_timeout $((transfer_timeout / 1000)) query "$voter" ping >/dev/null; done
  done
  restore_setting cluster-node-timeout
  return "$1"
}

# Resizes a cluster. The first node moves hash slots, and only while every remaining node is healthy.

# A failover needs a majority of the masters, so a cluster with fewer masters can't survive the loss of one.
min_shards=3
wanted_shards() {
  set -- $((server_count / (replicas_per_shard + 1)))
  echo $(($1 < min_shards ? min_shards : $1))
}

# This file exists from the start of a slot move until redis-cli has finished it. Without it, open slots and an uneven distribution are
# left alone, because an operator may be moving slots.
resharding_marker=/data/resharding
# The time limit for one run of redis-cli, in case it hangs. The next run continues the work.
resharding_timeout=900
cli_log=/tmp/redis-cli.log
# The number of seconds to wait after an interrupted slot move, which is as long as a graceful failover may take.
interruption_pause=15
interruption_file=/tmp/resharding-interrupted

# The first node repairs the layout as part of resizing. Another coordinator takes its place only for repairs.
repair_layout() { is_first_node || ! is_coordinator || change_layout "$(wanted_shards)" 0 >/dev/null; }

resize() {
  restore_setting cluster-node-timeout
  [ -e $resharding_marker ] || restore_setting maxmemory-policy
  [ "$server_count" -ge $min_shards ] || because "a cluster needs at least $min_shards nodes. Restore the previous size." || return
  [ -n "$(slots_assigned 127.0.0.1)" ] || because "waiting for $node to respond" || return
  has_only_own_nodes || because "the cluster has a node that isn't part of this deployment, or hasn't announced its name yet" || return
  [ ! -e $resharding_marker ] || close_open_slots || return
  change_layout "$(wanted_shards)" 1 || return
  [ ! -e $resharding_marker ] || rebalance "$(echo "$layout" | awk '$6 > 0 { printf " %s", $1 }')" || return
  [ ! -s $changed_settings_file ] || because "waiting for $(awk '{ print $1; exit }' $changed_settings_file) to respond"
}

has_only_own_nodes() {
  query_self cluster nodes |
    awk -v name="^$server_group-[0-9]+\$" '{ split($2, at, ",") } $3 !~ /handshake|fail|noaddr/ && at[2] !~ name { exit 1 }'
}

promote_step() { echo "promoting $1, because its master is being removed: $(query "$1" cluster failover)"; }

# CLUSTER RESET deletes a replica's data, and a node that has just become a master rejects it unless it's empty.
detach_step() { echo "detaching $1 for a new shard: $(with_timeout 60 query "$1" cluster reset soft)"; }

grow_step() { rebalance "$*" --cluster-use-empty-masters && echo "the cluster has $# shards"; }
shrink_step() { rebalance "$*" && echo "the cluster has $# shards"; }

# rebalance IDS [OPTION]: moves slots until the masters with these IDs have equal shares and the other masters have none.
rebalance() {
  weights=$(echo "$layout" | awk -v ids=" $1 " '$5 == "-" && $3 != "down" { printf " %s=%d", $1, (index(ids, " " $1 " ") > 0) }')
  [ $(($(date +%s) - $(cat $interruption_file 2>/dev/null || echo 0))) -ge $interruption_pause ] ||
    because 'pausing, because a node interrupted the slot move and may be about to fail over' || return
  shard_count=$(count "$1")
  # shellcheck disable=SC2086 # Each word is an argument.
  set -- --cluster-weight $weights --cluster-pipeline 100 ${2-}
  manage_cluster rebalance --cluster-simulate "$@" || return
  # A line can start with a color code.
  moves=$(sed -n 's/.*Moving \([0-9]*\) slots from \(.*\):[0-9]* to \(.*\):[0-9]*$/\1 \2 \3/p' $cli_log)
  check_sizes "$shard_count" && copy_functions || return
  announce_step "distributing the hash slots over $shard_count shards"
  : >$resharding_marker
  prevent_eviction
  if can_migrate_atomically; then
    migrate_atomically || return
  elif ! move_keys rebalance "$@"; then
    ! grep -q Moving $cli_log || date +%s >$interruption_file
    return 1
  fi
  rm -f $resharding_marker $migration_failures_file $transfer_timeout_file
  restore_setting maxmemory-policy
  # A library may have been loaded while the slots moved.
  copy_functions
}

# If both nodes have a key, the copy of the slot's owner is the one that clients use, so it replaces the other one.
manage_cluster() {
  subcommand=$1
  shift
  with_timeout $resharding_timeout cli --cluster "$subcommand" "$(address_of "$node"):$port" "$@" \
    --cluster-replace --cluster-yes >$cli_log 2>&1 ||
    because "redis-cli --cluster $subcommand failed and will be retried: $(grep -E 'ERR|WARNING|\*\*\*' $cli_log | tail -n 1 | tr -d '#')"
}

# Finishes the moves that a crash interrupted. A replica that took over doesn't know that it was migrating a slot, and redis-cli would then
# move the keys back and overwrite newer values. Marking the slot as migrating again makes redis-cli continue in the original direction.
close_open_slots() {
  layout=$(describe_cluster)
  # Leave a failed master to change_layout, which explains the problem.
  ! echo "$layout" | awk '$6 > 0 && $3 == "down" { found = 1 } END { exit !found }' || return 0
  masters_up=$(echo "$layout" | awk '$5 == "-" && $3 != "down" { print $2 }')
  open=$(for master in $masters_up; do query "$master" cluster nodes | grep 'myself.*\['; done)
  # redis-cli also assigns slots that have no owner, which is safe only if no node knows of one.
  [ -n "$open" ] || has_unowned_slots || return 0
  echo "$open" | awk '{ for (i = 9; i <= NF; i++) if ($i ~ /-<-/) print substr($i, 2) + 0, $1 }' | while read -r slot importer; do
    reopen_slot "$slot" "$importer" </dev/null
  done
  move_keys fix && because 'finished an interrupted slot move'
}

# reopen_slot SLOT IMPORTER_ID: only the slot's owner accepts MIGRATING. The importer ignores gossip about the slot, so it has to be told
# who the owner is after a failover.
reopen_slot() {
  for master in $masters_up; do
    [ "$(query "$master" cluster setslot "$1" migrating "$2")" = OK ] || continue
    importer_name=$(echo "$layout" | awk -v id="$2" '$1 == id { print $2 }')
    query "$importer_name" cluster setslot "$1" node "$(query "$master" cluster myid)" >/dev/null
  done
}

has_unowned_slots() { for member in $nodes; do [ "$(slots_assigned "$member")" -lt 16384 ] 2>/dev/null || return 1; done; }

# A replica doesn't know which slots its master is moving, so a master must not fail over in the middle of a move. Disconnecting redis-cli
# makes the first node finish the current slot and pause.
pause_resharding() {
  [ "$(role_of 127.0.0.1)" = master ] || return 0
  for client in $(query_self client list type normal | sed -n "s/^id=\([0-9]*\) addr=$(address_of "${nodes%% *}"):.*/\1/p"); do
    query_self client kill id "$client" >/dev/null
  done
  for _ in 1 2 3 4 5 6 7 8; do
    query_self cluster nodes | grep -q 'myself.*\[' || return 0
    if is_first_node; then close_open_slots >/dev/null; else sleep 1; fi
  done
}

# All nodes have to forget a node within a minute, or gossip adds it again.
forget_step() {
  names=$(echo "$layout" | awk -v ids=" $* " 'index(ids, " " $1 " ") { printf " %s", $2 }')
  for master in $(echo "$layout" | awk -v ids=" $* " 'index(ids, " " $1 " ") && $5 == "-" && $3 == "up" { print $2 }'); do
    [ "$(query "$master" dbsize)" = 0 ] || because "$master has no hash slots but still has keys. Move or delete them." || return
  done
  # This node goes last, so that it repeats the step if it crashes halfway.
  for member in $(peers) "$node"; do for id; do query "$member" cluster forget "$id" >/dev/null; done; done
  echo "removing$names"
}

leave_topology() {
  ! serves_slots || meet_peers
  follow_master_address >&2
  own_id=$(query_self cluster myid)
  waiting="waiting for ${nodes%% *} to remove this node from the cluster; its log shows the progress"
  [ ${#own_id} = 40 ] && ! serves_slots || because "$waiting" || return
  for member in $nodes; do
    [ "$(slots_assigned "$member")" = 16384 ] && view=$(query "$member" cluster nodes) && [ -n "$view" ] &&
      ! echo "$view" | grep -q "^$own_id " || because "$waiting" || return
  done
}

run "$@"
