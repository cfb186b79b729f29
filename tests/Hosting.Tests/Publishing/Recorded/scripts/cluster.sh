#!/bin/sh
# Starts a node of cluster, then forms and repairs the topology. Usage: sh FILE [start|ready|alive|leave|promote|resized].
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

# <source records.sh>

# <source cluster.sh>

# <source cluster-failover.sh>

# <source cluster-plan.sh>

# <source cluster-layout.sh>

# <source shape.sh>

# <source cluster-migration.sh>

# <source cluster-safeguards.sh>

# <source cluster-resize.sh>

run "$@"
