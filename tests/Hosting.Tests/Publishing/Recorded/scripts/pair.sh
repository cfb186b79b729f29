#!/bin/sh
# Starts a node of pair, then forms and repairs the topology. Usage: sh FILE [start|ready|alive|leave].
# If this file was saved with CRLF line endings, line_end contains a CR, and the script reruns itself with the CRs removed.
line_end=
[ -z "$line_end" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # This comment absorbs the CR on this line.

nodes='pair-1 pair-2'
port='6379'
server='redis-server'
arguments=''
servers='pair-1 pair-2'
server_port='6379'
idle_port='6379'
sentinels=''
sentinel_port='26379'
user_passwords=''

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
save 300 1
appendonly yes
masterauth "$password"
replica-serve-stale-data yes
repl-diskless-sync-delay 0
replica-announce-ip $node
replica-announce-port 6379
replicaof $(believed_master) 6379
maxmemory 100mb
END
}

# Functions for a master or replica. Every node starts as a replica without a master, so it can't accept writes or replicate a stale or
# empty data set to other nodes. The last known master is stored in the file $belief, and other nodes can read it with ROLE.
belief=/data/master
believed_master() { cat "$belief" 2>/dev/null || echo 127.0.0.1; }
believe() { [ "$(believed_master)" = "$1" ] || echo "$1" >"$belief"; }

is_master() { [ "$(ask "$1" role | head -n 1)" = master ]; }
find_master() { for other in $(others); do if is_master "$other"; then echo "$other" && return; fi; done; }

# The number of seconds that a former master waits for unreachable nodes, which may know of a newer master, before promoting itself.
patience=10
settle() {
  # Example ROLE reply: slave cache-1 6379 connected 1234
  # shellcheck disable=SC2046 # Each line is an argument.
  set -- $(me role)
  case ${1-} in
    master) patience=10 && believe "$node" && return ;;
    slave) ;;
    *) return 1 ;;
  esac
  if [ "$4" = connected ] && is_master "$2"; then patience=10 && believe "$2" && return; fi
  patience=$((patience - 1))
  master=$(choose_master "$2")
  if [ "$master" = "$node" ]; then
    say "becoming the master" && me replicaof no one >/dev/null
  elif [ -n "$master" ] && is_master "$master"; then
    [ "$master" = "$2" ] || say "replicating from $master"
    # A replica keeps trying its master's old IP address for a minute. Switch to another master first to force a new connection.
    [ "$master:$4" != "$2:connecting" ] || me replicaof 127.0.0.1 "$idle_port" >/dev/null
    me replicaof "$master" "$port" >/dev/null
  fi
  return 1
}

# choose_master LAST_KNOWN_MASTER: prints the current master or, if there is none, the node to promote. Prints nothing if that can't be
# determined yet.
choose_master() {
  master=$(find_master)
  echo "${master:-$(heir)}"
}

# Prints the node to promote. Prefers a node that recorded itself as the last master, and among those, the one that the most nodes agree on.
# If all nodes are reachable and there is no such node, the last master has lost its data, so the replica with the most data is chosen. If
# all nodes are new, the first node is chosen.
heir() {
  for one in $nodes; do
    ask "$one" info | awk -v name="$one" -F '[:=,]' '
      { value[$1] = $2 } /^db[0-9]+:keys/ { keys += $3 }
      END { if (value["role"] == "slave" && value["loading"] == 0) print name, value["master_host"], value["slave_repl_offset"], keys + 0 }'
  done | awk -v expected="$(echo "$nodes" | wc -w)" -v patience="$patience" '
    { name[NR] = $1; claim[NR] = $1 == $2 ? 2 : $2 != "127.0.0.1"; votes[$2]++; offset[NR] = $3; keys[NR] = $4 }
    function is_better(a, b) {
      if (claim[a] != claim[b]) return claim[a] > claim[b]
      if (claim[a] == 2 && votes[name[a]] != votes[name[b]]) return votes[name[a]] > votes[name[b]]
      return offset[a] != offset[b] ? offset[a] > offset[b] : keys[a] > keys[b]
    }
    END {
      for (i = 1; i <= NR; i++) if (!best || is_better(i, best)) best = i
      if (NR == expected || claim[best] == 2 && patience <= 0) print name[best]
    }'
}

# Record a promotion promptly, so that the node remembers it even if it restarts soon afterward.
note() { ! is_master 127.0.0.1 || believe "$node"; }

is_ready() {
  # shellcheck disable=SC2046 # Each line is an argument.
  set -- $(me role)
  [ "${1-}" = master ] || [ "${4-}" = connected ]
}

# Succeeds if the failover has finished: this node is now a replica, or it remains the master and no failover is in progress.
has_handed_over() {
  me info replication | grep -qE '^(role:slave|master_failover_state:no-failover)$' && [ -n "$(me role)" ]
}

# FAILOVER pauses writes until a replica has caught up, and then swaps the roles of the master and that replica.
hand_over() {
  is_master 127.0.0.1 && me info replication | grep -q state=online || return 0
  me failover timeout 10000 >/dev/null
  # Keep polling. A busy server may time out, which doesn't mean that the failover has finished.
  until has_handed_over; do sleep 0.2; done
  # shellcheck disable=SC2046 # Each line is an argument.
  set -- $(me role)
  [ "${1-}" = slave ] || return 0
  believe "$2"
  # Give the new master time to record its role, which it checks every second. If both nodes restarted before then, this node would have to
  # become the master again.
  sleep 2
}

run "$@"
