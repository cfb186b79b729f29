#!/usr/bin/env bash
# Tests a published master-replica topology whose new master crashes right after a handover, while the other replica is behind. The
# topology must choose a master by itself, and must not choose that replica. check-deployment.sh runs this script in separate namespaces.
#   interrupted-failover.sh PUBLISHED_DIRECTORY RAFTNODE_DIRECTORY STATE_DIRECTORY NEW_SIZE
set -uo pipefail
here=$(dirname "$0")
published=$1 server=$2 world=$3 size=$4 topology=master-replica
. "$here/world.sh"
. "$here/checks.sh"

old=$topology-1 stale=$topology-2 new=$topology-3
event="failover cut short, size $size"

is_synchronized() { [ "$(ask "$old" dbsize)" = "$(ask "$new" dbsize)" ]; }
has_master() { [ -n "$(master)" ]; }

use_shape '3 0 0'
make_world
: >"$world/acknowledged"
for machine in "${machines[@]}"; do make_machine "$machine" "${machine##*-}" && start "$machine"; done
await 'first start' "${machines[@]}"
[ "$(master)" = "$old" ] || end "$old isn't the first master"
go_on 'first start' 1000000

# Disconnect one replica, so that the next writes reach only the other two nodes.
ip link set "link${stale##*-}" down
ask "$old" client kill type replica >/dev/null
go_on 'replica disconnected' 2000000
eventually "the synchronization of $new" is_synchronized

end_machine "$old" TERM
# With one more write than the old master, the new one is the best candidate even if it's being removed.
[ "$(ask "$new" set key-1 1)" = OK ] || end "$new rejected a write"
echo 1 >>"$world/acknowledged"
end_machine "$new" KILL
ip link set "link${stale##*-}" up

use_shape "$size 0 0"
began=$(milliseconds)
start "$old"
eventually 'the new size' grep -qx "$shape" "$world/shared/shape"
start "$new"
eventually 'the choice of a master' has_master
eventually 'the resize' on "$old" "$topology.sh" resized "$shape"
took=$(($(milliseconds) - began))
check_writes "$event"
