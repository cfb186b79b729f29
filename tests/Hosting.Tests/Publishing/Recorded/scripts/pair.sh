#!/bin/sh
# Starts a node of pair, then forms and repairs the topology. Usage: sh FILE [start|ready|alive|leave|promote|resized].
# shellcheck disable=SC2034,SC2317,SC2329
# If this file was saved with CRLF line endings, line_end contains a CR, and the script reruns itself with the CRs removed.
line_end=
[ -z "$line_end" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # This comment absorbs the CR on this line.

server_group='pair'
port='6379'
server='redis-server'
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
requirepass "$password"
save 300 1
appendonly yes
masterauth "$password"
replica-serve-stale-data yes
repl-diskless-sync-delay 0
replica-announce-ip $announced_host
replica-announce-port 6379
replicaof $(initial_master) 6379
maxmemory 100mb
END
}

# <source records.sh>

# <source replication.sh>

# <source shape.sh>

# <source replication-resize.sh>

run "$@"
