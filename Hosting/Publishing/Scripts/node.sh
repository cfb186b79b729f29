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

# save_file_durably PATH: also makes the new contents survive a power failure.
save_file_durably() { cat >"$1.new" && sync "$1.new" && mv -f "$1.new" "$1" && sync "${1%/*}"; }

# setting NAME DEFAULT: prints the value that the AppHost configured. NAME is a regular expression.
setting() { settings | awk -v name="^$1\$" -v value="$2" 'tolower($1) ~ name { value = $2 } END { print value }'; }

# Prints the setting that defines an ACL user. A server that has an ACL file accepts no such settings.
user_setting() { [ -n "$(setting aclfile '')" ] || printf 'user %s\n' "$1"; }

# The path of the configuration file encodes the node's machine and zone, so that other nodes and clients can read them from INFO.
configuration=/tmp/${MACHINE:+placement/$MACHINE/${ZONE:--}/}node.conf

# The scripts identify nodes by short names, such as cache-1. On Kubernetes, nodes announce fully qualified host names instead, such as
# cache-1.cache.shop.svc.cluster.local, which resolve in every namespace and for every pod of the StatefulSet.
domain=
if [ -n "${AGENT_DIRECTORY-}" ]; then
  # The kubelet truncates and rewrites /etc/hosts whenever it starts one of the pod's containers.
  hosts_retries=10
  until hosts_text=$(cat /etc/hosts) && [ -n "$hosts_text" ]; do
    [ $((hosts_retries -= 1)) -ge 0 ] || because "/etc/hosts is empty, so the pod's host name is unknown. Delete the pod." || exit
    sleep 1
  done
  domain=$(echo "$hosts_text" | awk -v prefix="$node.${node%-*}." 'index($2, prefix) == 1 { print substr($2, length(prefix) + 1); exit }')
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

# Fails only if this node's server has exited. A busy server still accepts connections.
is_server_listening() { ! cli -h 127.0.0.1 -p "$port" ping 2>&1 | grep -q 'Connection refused'; }

# Prints the value of an INFO field.
field() { sed -n "s/^$1://p"; }

# Prints "master", or "slave MASTER_HOST LINK_STATE", or nothing if the node doesn't report a role.
role_of() { query_server "$1" role | awk '{ line[NR] = $0 } END { if (line[1] == "master") print "master"
  else if (line[1] == "slave") print "slave", line[2], line[4] }'; }
