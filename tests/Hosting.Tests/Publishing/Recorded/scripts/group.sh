#!/bin/sh
# Starts a node of group, forms the topology with the others and mends it: sh FILE [start|ready|alive|leave].
# Editors and Git on Windows end lines with CR LF. The variable then holds a CR, and the script runs itself without them.
line_end=
[ -z "$line_end" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # This comment takes the CR of its own line.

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
raft.enabled yes
raft.port 16379
raft.addr $node:16379
raft.client-addr $node:6379
cluster-service-name group
raft.secret "$peer_secret"
END
}

# RaftNode's image has no redis-cli, but bash, which can talk to a server as well.
answer_seconds=2
ask() {
  asked=$1
  shift
  [ "$1" != -x ] || { shift && set -- "$@" "\"$(quoted "$(cat)")\""; }
  { [ -z "$password" ] || printf 'AUTH "%s"\r\n' "$(quoted "$REDISCLI_AUTH")"; printf '%s\r\nQUIT\r\n' "$*"; } |
    talk "$asked" 2>/dev/null | values
}
talk() { timeout $answer_seconds bash -c 'exec 3<>"/dev/tcp/$0/$1" && cat >&3 && cat <&3' "$1" "$port"; }

# A reply as redis-cli prints it, one value a line: without lengths and marks of types, and without the replies to AUTH and QUIT.
values() { tr -d '\r' | sed "${password:+1d;}"'$d; /^[*$]/d; s/^[-+:]//'; }

# A member of a Raft group, which is one again by itself when it comes back. Only a server without data needs a command to join.
info() { ask "$1" raft.info; }

# A member takes one password. Members need none for each other unless one has lost its data.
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
    # A group is founded once, when no node is a member of one: a silent node may be, and have its data.
    say 'founds the group' && me raft.cluster init >/dev/null
  fi
  return 1
}

# join LEADER MEMBERS: becomes another member in place of the one that this node was before it lost its data.
join() {
  former=$(info "$1" | sed -n "s/^raft_node[0-9]*:id=\([0-9]*\),.*client=$node:$port,.*/\1/p")
  if [ -n "$former" ]; then
    ask "$1" raft.node remove "$former" >/dev/null
  else
    # The server copies all data before it answers.
    say "joins the group of $1" && (answer_seconds=120 && me raft.cluster join "$2") >/dev/null
  fi
}

is_ready() {
  told=$(info 127.0.0.1)
  [ "$(echo "$told" | field raft_is_voting)" = yes ] && [ "$(echo "$told" | field raft_leader_id)" -gt 0 ]
}

hand_over() { [ "$(info 127.0.0.1 | field raft_role)" != leader ] || (answer_seconds=10 && me raft.transfer_leader) >/dev/null; }

run "$@"
