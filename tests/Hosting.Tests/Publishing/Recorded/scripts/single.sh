#!/bin/sh
# Starts a node of single, then forms and repairs the topology. Usage: sh FILE [start|ready|alive|leave].
# shellcheck disable=SC2034,SC2317,SC2329
# If this file was saved with CRLF line endings, line_end contains a CR, and the script reruns itself with the CRs removed.
line_end=
[ -z "$line_end" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # This comment absorbs the CR on this line.

nodes='single-1'
servers='single-1'
sentinels=''
masters='1'
port='6379'
server='valkey-server'
arguments=''
server_port='6379'
idle_port='6379'
sentinel_port='26379'
availability_seconds=''
user_passwords=''

# <source node.sh>

# <source secrets.sh>

# <source rotation.sh>

# <source revisions.sh>

# <source lifecycle.sh>

settings() {
  cat <<END
# Written at every start of the node.
port 6379
bind * -::*
protected-mode no
dir /data
save ""
appendonly yes
END
}

run "$@"
