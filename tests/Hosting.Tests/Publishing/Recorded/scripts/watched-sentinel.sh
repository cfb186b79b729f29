#!/bin/sh
# Starts a node of watched, then forms and repairs the topology. Usage: sh FILE [start|ready|alive|leave].
# If this file was saved with CRLF line endings, line_end contains a CR, and the script reruns itself with the CRs removed.
line_end=
[ -z "$line_end" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # This comment absorbs the CR on this line.

nodes='watched-sentinel-1 watched-sentinel-2 watched-sentinel-3'
port='26379'
server='redis-server'
arguments='--sentinel'
servers='watched-1 watched-2 watched-3'
server_port='6379'
idle_port='6379'
sentinels='watched-sentinel-1 watched-sentinel-2 watched-sentinel-3'
sentinel_port='26379'
user_passwords=''
service='mymaster'
quorum='2'
monitor_settings='down-after-milliseconds 5000 failover-timeout 30000'

node=$NODE
configuration=/tmp/node.conf
log() { echo "$node: $*"; }

# Strip trailing line breaks from secrets, as RedisLib does. Secrets created with echo or an editor often end with one.
line_breaks=$(printf '\n\r')
trimmed() { printf %s "${1%"${1##*[!$line_breaks]}"}"; }
[ -z "${REDIS_PASSWORD-}" ] || REDIS_PASSWORD=$(trimmed "$REDIS_PASSWORD")
[ -z "${PEER_SECRET-}" ] || PEER_SECRET=$(trimmed "$PEER_SECRET")
case ${REDIS_PASSWORD-}${PEER_SECRET-} in
  *[$line_breaks]*) log 'cannot start: REDIS_PASSWORD or PEER_SECRET contains a line break. Use a single-line value.' && exit 1 ;;
esac

# Reject empty secrets. An empty password would let any client connect.
[ -n "${REDIS_PASSWORD-none}" ] && [ -n "${PEER_SECRET-none}" ] ||
  { log 'cannot start: REDIS_PASSWORD or PEER_SECRET is empty. Fill in all values in the published .env files.' && exit 1; }

# Escapes a value for use inside double quotes in a configuration file.
quoted() { printf %s "$1" | sed 's/[\\"]/\\&/g'; }
password=$(quoted "${REDIS_PASSWORD-}")
peer_secret=$(quoted "${PEER_SECRET-}")
secret() { quoted "$(trimmed "$(printenv "$1")")"; }
for variable in $user_passwords; do
  case $(secret "$variable") in
    '' | *[$line_breaks]*) log "cannot start: $variable is empty or contains a line break. Use a single-line value." && exit 1 ;;
  esac
done
# redis-cli reads its password from REDISCLI_AUTH.
[ -z "$password" ] || export REDISCLI_AUTH="$REDIS_PASSWORD"

# Default implementations of the six hooks that each topology can override.
write_files() { :; }     # Writes the files that the configuration refers to.
wait_to_start() { :; }   # Blocks until the server can start.
save_state() { :; }      # Saves the state that the node needs after a restart.
reconcile() { :; }       # Performs one reconciliation step, and fails if more steps may be needed.
is_ready() { query_self ping | grep -q PONG; }
transfer_role() { :; }   # Transfers this node's role to another node before shutdown.

# query NODE COMMAND...: sends a command and prints the reply, or nothing if the server doesn't reply within two seconds. To send a secret,
# use 'query NODE -x COMMAND...' and pass the last argument on standard input, because process arguments are visible to all users.
query() {
  target=$1
  shift
  cli -h "$target" -p "$port" "$@" 2>/dev/null | tr -d '\r'
}
cli() { timeout 2 redis-cli "$@"; }
query_self() { query 127.0.0.1 "$@"; }
peers() { for peer in $nodes; do [ "$peer" = "$node" ] || echo "$peer"; done; }

# Prints the value of an INFO field.
field() { sed -n "s/^$1://p"; }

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

# Supports password rotation during a rolling update. An updated node also accepts the previous password until its next restart, and adds
# the new password to nodes that don't have it yet. Nodes and apps can therefore authenticate with either password.
previous_password=
rotate_password() {
  [ -n "$password" ] || return 0
  previous_password=$(cat /data/password 2>/dev/null)
  (umask 077 && printf %s "$REDIS_PASSWORD" >/data/password)
  [ "$previous_password" != "$REDIS_PASSWORD" ] || previous_password=
  [ -z "$previous_password" ] ||
    printf 'user default on ~* &* +@all ">%s" ">%s"\n' "$password" "$(quoted "$previous_password")" >>"$configuration"
}
propagate_password() {
  [ -n "$previous_password" ] || return 0
  for peer in $servers; do (port=$server_port && add_password "$peer"); done
  for peer in $sentinels; do (port=$sentinel_port && add_password "$peer"); done
}
add_password() { [ "$(query "$1" ping)" = PONG ] ||
  (REDISCLI_AUTH=$previous_password && printf '>%s' "$REDIS_PASSWORD" | query "$1" -x acl setuser default >/dev/null); }

start() {
  write_files
  lock_data_directory
  wait_to_start
  write_settings
  rotate_password
  # shellcheck disable=SC2086 # Each word is an argument.
  $server "$configuration" $arguments &
  server_pid=$!
  # Reconcile the topology every second while there is work to do, and every 10 seconds otherwise.
  while propagate_password; if reconcile; then idle; else sleep 1; fi; do is_last_revision || kill -TERM $$; done &
  loop_pid=$!
  trap stop TERM INT
  # A signal interrupts 'wait' without stopping the server, so keep waiting until the server exits.
  while kill -0 $server_pid 2>/dev/null; do
    wait $server_pid
    status=$?
  done
  kill $loop_pid 2>/dev/null
  exit $status
}

# Handles SIGTERM: allows 15 seconds for a graceful failover, and then stops the server.
stop() {
  trap '' TERM INT
  kill $loop_pid 2>/dev/null
  timeout 15 sh "$0" leave
  kill -TERM $server_pid
  # Keep sending SIGTERM, because redis-server won't exit while it writes its first AOF after a synchronization.
  while sleep 5 && kill -TERM $server_pid 2>/dev/null; do :; done &
}

idle() { for _ in 1 2 3 4 5 6 7 8 9 10; do sleep 1; save_state; done; }

write_settings() { (umask 077 && settings >"$configuration"); }

run() {
  case ${1-start} in
    start) start ;;
    ready) is_ready ;;
    alive) query_self ping | grep -qE 'PONG|LOADING|MASTERDOWN|BUSY' ;;
    leave) transfer_role ;;
  esac
}

settings() {
  cat <<END
# Generated by the AppHost on first start. The sentinel stores its state in this file.
port 26379
bind * -::*
protected-mode no
dir /data
sentinel announce-ip $node
sentinel announce-port 26379
requirepass "$password"
sentinel sentinel-pass "$password"
sentinel resolve-hostnames yes
sentinel announce-hostnames yes
END
}

# Functions for a sentinel. The state in sentinel.conf is preserved across restarts, and the settings are regenerated on every start.
configuration=/data/sentinel.conf
write_settings() {
  known=$(grep -sE '^sentinel (myid|current-epoch|monitor|config-epoch|leader-epoch|known-sentinel)' "$configuration")
  # Derive the ID from the node name. Otherwise, a sentinel that lost its file would be counted twice when the others compute a majority.
  : "${known:=sentinel myid $(printf %s "$node" | sha1sum | cut -c 1-40)}"
  (umask 077 && { settings && echo "$known" && known_replicas; } >"$configuration")
}

# Lists every server except the master as a known replica. The sentinel's saved list isn't reused, because a sentinel that started before
# the host names resolved may have recorded the master as a replica, and would then fail to start.
known_replicas() {
  monitored=$(echo "$known" | awk '$2 == "monitor" { print $4 }')
  [ -z "$monitored" ] ||
    for host in $servers; do [ "$host" = "$monitored" ] || echo "sentinel known-replica $service $host $server_port"; done
}

is_configured=
reconcile() {
  if [ -z "$(query_self sentinel get-master-addr-by-name "$service")" ]; then
    master=$(find_master)
    [ -n "$master" ] && log "monitoring $master" &&
      query_self sentinel monitor "$service" "$master" "$server_port" "$quorum" >/dev/null || return 1
  fi
  [ -n "$is_configured" ] || [ "$(apply_settings)" = OK ] && is_configured=yes
}

# shellcheck disable=SC2086 # Each word is an argument.
apply_settings() {
  if [ -z "$password" ]; then
    query_self sentinel set "$service" $monitor_settings
  else
    printf %s "$REDIS_PASSWORD" | query_self -x sentinel set "$service" $monitor_settings auth-pass
  fi
}

# Prints the master that the other sentinels report or, failing that, the server that has all replicas connected. Waiting for all replicas
# matters because a sentinel discovers replicas from the master only periodically.
find_master() {
  for peer in $(peers); do query "$peer" sentinel get-master-addr-by-name "$service" | head -n 1; done |
    grep . | head -n 1 | grep . && return
  for host in $servers; do
    (port=$server_port && query "$host" info replication) |
      grep -qx "connected_slaves:$(($(echo "$servers" | wc -w) - 1))" && echo "$host" && return
  done
}

is_ready() { query_self sentinel ckquorum "$service" | grep -q '^OK'; }

run "$@"
