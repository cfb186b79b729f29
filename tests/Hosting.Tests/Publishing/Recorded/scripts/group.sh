#!/bin/sh
# Starts a node of group, then forms and repairs the topology. Usage: sh FILE [start|ready|alive|leave].
# If this file was saved with CRLF line endings, line_end contains a CR, and the script reruns itself with the CRs removed.
line_end=
[ -z "$line_end" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # This comment absorbs the CR on this line.

nodes='group-1 group-2 group-3'
port='6379'
server='/app/RaftNode'
arguments=''
servers='group-1 group-2 group-3'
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
raft.enabled yes
raft.port 16379
raft.addr $node:16379
raft.client-addr $node:6379
cluster-service-name group
raft.secret "$peer_secret"
END
}

# The RaftNode image doesn't include redis-cli, so send commands through bash's /dev/tcp instead.
answer_seconds=2
ask() {
  asked=$1
  shift
  [ "$1" != -x ] || { shift && set -- "$@" "\"$(quoted "$(cat)")\""; }
  { [ -z "$password" ] || printf 'AUTH "%s"\r\n' "$(quoted "$REDISCLI_AUTH")"; printf '%s\r\nQUIT\r\n' "$*"; } |
    talk "$asked" 2>/dev/null | values
}
talk() { timeout $answer_seconds bash -c 'exec 3<>"/dev/tcp/$0/$1" && cat >&3 && cat <&3' "$1" "$port"; }

# Formats a RESP reply like redis-cli, with one value per line. Removes lengths, type prefixes and the replies to AUTH and QUIT.
values() { tr -d '\r' | sed "${password:+1d;}"'$d; /^[*$]/d; s/^[-+:]//'; }

# Functions for a Raft node. A restarted node rejoins its group automatically. Only a node without data must be told to join.
info() { ask "$1" raft.info; }

# Disable password rotation. A Raft node accepts only one password, and needs its peers' password only to rejoin after losing its data.
keep_password() { :; }

settle() {
  case $(info 127.0.0.1 | field raft_state) in
    up) return 0 ;;
    uninitialized) ;;
    *) return 1 ;;
  esac
  members='' leader='' silent=''
  for other in $(others); do
    told=$(info "$other")
    case $(echo "$told" | field raft_state) in
      up)
        members="$members $other:$port"
        [ "$(echo "$told" | field raft_role)" != leader ] || leader=$other
        ;;
      uninitialized) ;;
      *) silent=$other ;;
    esac
  done
  if [ -n "$leader" ]; then
    join "$leader" "$members"
  elif [ -z "$members$silent" ] && [ "$node" = "${nodes%% *}" ]; then
    # Create the group only if all other nodes are uninitialized. An unreachable node might belong to an existing group with data.
    say 'creating the Raft group' && me raft.cluster init >/dev/null
  fi
  return 1
}

# join LEADER MEMBERS: joins the group. If this node lost its data, first removes its old ID from the group.
join() {
  former=$(info "$1" | sed -n "s/^raft_node[0-9]*:id=\([0-9]*\),.*client=$node:$port,.*/\1/p")
  if [ -n "$former" ]; then
    ask "$1" raft.node remove "$former" >/dev/null
  else
    # Use a long timeout, because the server copies all data before it replies.
    say "joining the Raft group led by $1" && (answer_seconds=120 && me raft.cluster join "$2") >/dev/null
  fi
}

is_ready() {
  told=$(info 127.0.0.1)
  [ "$(echo "$told" | field raft_is_voting)" = yes ] && [ "$(echo "$told" | field raft_leader_id)" -gt 0 ]
}

hand_over() { [ "$(info 127.0.0.1 | field raft_role)" != leader ] || (answer_seconds=10 && me raft.transfer_leader) >/dev/null; }

run "$@"
