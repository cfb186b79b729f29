#!/bin/sh
# Starts a node of group, then forms and repairs the topology. Usage: sh FILE [start|ready|alive|leave|resized].
# shellcheck disable=SC2034,SC2317,SC2329
# If this file was saved with CRLF line endings, line_end contains a CR, and the script reruns itself with the CRs removed.
line_end=
[ -z "$line_end" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # This comment absorbs the CR on this line.

server_group='group'
port='6379'
server='/app/RaftNode'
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
raft.enabled yes
raft.port 16379
raft.addr $announced_host:16379
raft.client-addr $announced_host:6379
cluster-service-name group
raft.secret "$peer_secret"
http-bind * -::*
http-port 9180
END
}

# <source raftnode.sh>

# <source raft.sh>

# <source shape.sh>

# <source raft-resize.sh>

run "$@"
