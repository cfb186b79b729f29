# Resizes a cluster. The first node moves hash slots, and only while every remaining node is healthy.

# A cluster has a master for each shard, so it has no primary Service.
report_primary() { :; }

# A failover needs a majority of the masters, so a cluster with fewer masters can't survive the loss of one.
min_shards=3
wanted_shards() {
  set -- $((server_count / (replicas_per_shard + 1)))
  echo $(($1 < min_shards ? min_shards : $1))
}

# This file exists from the start of a slot move until redis-cli has finished it. Without it, open slots and an uneven distribution are
# left alone, because an operator may be moving slots.
resharding_marker=/data/resharding
# The time limit for one run of redis-cli, in case it hangs. The next run continues the work.
resharding_timeout=900
cli_log=/tmp/redis-cli.log
# The number of seconds to wait after an interrupted slot move, which is as long as a graceful failover may take.
interruption_pause=15
interruption_file=/tmp/resharding-interrupted

# The first node repairs the layout as part of resizing. Another coordinator takes its place only for repairs.
repair_layout() { is_first_node || ! is_coordinator || change_layout "$(wanted_shards)" 0 >/dev/null; }

resize() {
  restore_setting cluster-node-timeout
  [ -e $resharding_marker ] || restore_setting maxmemory-policy
  [ "$server_count" -ge $min_shards ] || because "a cluster needs at least $min_shards nodes. Restore the previous size." || return
  [ -n "$(slots_assigned 127.0.0.1)" ] || because "waiting for $node to respond" || return
  has_only_own_nodes || because "the cluster has a node that isn't part of this deployment, or hasn't announced its name yet" || return
  [ ! -e $resharding_marker ] || close_open_slots || return
  change_layout "$(wanted_shards)" 1 || return
  [ ! -e $resharding_marker ] || rebalance "$(echo "$layout" | awk '$6 > 0 { printf " %s", $1 }')" || return
  [ ! -s $changed_settings_file ] || because "waiting for $(awk '{ print $1; exit }' $changed_settings_file) to respond"
}

has_only_own_nodes() {
  query_self cluster nodes |
    awk -v name="^$server_group-[0-9]+\$" '{ split($2, at, ",") } $3 !~ /handshake|,fail|noaddr/ && at[2] !~ name { exit 1 }'
}

promote_step() { echo "promoting $1, because its master is being removed: $(query "$1" cluster failover)"; }

# CLUSTER RESET deletes a replica's data, and a node that has just become a master rejects it unless it's empty.
detach_step() { echo "detaching $1 for a new shard: $(with_timeout 60 query "$1" cluster reset soft)"; }

grow_step() { rebalance "$*" --cluster-use-empty-masters && echo "the cluster has $# shards"; }
shrink_step() { rebalance "$*" && echo "the cluster has $# shards"; }

# rebalance IDS [OPTION]: moves slots until the masters with these IDs have equal shares and the other masters have none.
rebalance() {
  weights=$(echo "$layout" | awk -v ids=" $1 " '$5 == "-" && $3 != "down" { printf " %s=%d", $1, (index(ids, " " $1 " ") > 0) }')
  [ $(($(date +%s) - $(cat $interruption_file 2>/dev/null || echo 0))) -ge $interruption_pause ] ||
    because 'pausing, because a node interrupted the slot move and may be about to fail over' || return
  shard_count=$(count "$1")
  # shellcheck disable=SC2086 # Each word is an argument.
  set -- --cluster-weight $weights --cluster-pipeline 100 ${2-}
  manage_cluster rebalance --cluster-simulate "$@" || return
  # A line can start with a color code.
  moves=$(sed -n 's/.*Moving \([0-9]*\) slots from \(.*\):[0-9]* to \(.*\):[0-9]*$/\1 \2 \3/p' $cli_log)
  check_sizes "$shard_count" && copy_functions || return
  announce_step "distributing the hash slots over $shard_count shards"
  : >$resharding_marker
  prevent_eviction
  if can_migrate_atomically; then
    migrate_atomically || return
  elif ! move_keys rebalance "$@"; then
    ! grep -q Moving $cli_log || date +%s >$interruption_file
    return 1
  fi
  rm -f $resharding_marker $migration_failures_file $transfer_timeout_file
  restore_setting maxmemory-policy
  # A library may have been loaded while the slots moved. No later step repeats this copy, so retry it here.
  for _ in 1 2 3 4; do copy_functions >/dev/null && return; sleep 1; done
  copy_functions
}

# If both nodes have a key, the copy of the slot's owner is the one that clients use, so it replaces the other one.
manage_cluster() {
  subcommand=$1
  shift
  with_timeout $resharding_timeout cli --cluster "$subcommand" "$(address_of "$node"):$port" "$@" \
    --cluster-replace --cluster-yes >$cli_log 2>&1 ||
    because "redis-cli --cluster $subcommand failed and will be retried: $(grep -E 'ERR|WARNING|\*\*\*' $cli_log | tail -n 1 | tr -d '#')"
}

# Finishes the moves that a crash interrupted. A replica that took over doesn't know that it was migrating a slot, and redis-cli would then
# move the keys back and overwrite newer values. Marking the slot as migrating again makes redis-cli continue in the original direction.
close_open_slots() {
  layout=$(describe_cluster)
  # Leave a failed master to change_layout, which explains the problem.
  ! echo "$layout" | awk '$6 > 0 && $3 == "down" { found = 1 } END { exit !found }' || return 0
  masters_up=$(echo "$layout" | awk '$5 == "-" && $3 != "down" { print $2 }')
  open=$(for master in $masters_up; do query "$master" cluster nodes | grep 'myself.*\['; done)
  # redis-cli also assigns slots that have no owner, which is safe only if no node knows of one.
  [ -n "$open" ] || has_unowned_slots || return 0
  echo "$open" | awk '{ for (i = 9; i <= NF; i++) if ($i ~ /-<-/) print substr($i, 2) + 0, $1 }' | while read -r slot importer; do
    reopen_slot "$slot" "$importer" </dev/null
  done
  move_keys fix && because 'finished an interrupted slot move'
}

# reopen_slot SLOT IMPORTER_ID: only the slot's owner accepts MIGRATING. The importer ignores gossip about the slot, so it has to be told
# who the owner is after a failover.
reopen_slot() {
  for master in $masters_up; do
    [ "$(query "$master" cluster setslot "$1" migrating "$2")" = OK ] || continue
    importer_name=$(echo "$layout" | awk -v id="$2" '$1 == id { print $2 }')
    query "$importer_name" cluster setslot "$1" node "$(query "$master" cluster myid)" >/dev/null
  done
}

has_unowned_slots() { for member in $nodes; do [ "$(slots_assigned "$member")" -lt 16384 ] 2>/dev/null || return 1; done; }

# A replica doesn't know which slots its master is moving, so a master must not fail over in the middle of a move. Disconnecting redis-cli
# makes the first node finish the current slot and pause.
pause_resharding() {
  [ "$(role_of 127.0.0.1)" = master ] || return 0
  for client in $(query_self client list type normal | sed -n "s/^id=\([0-9]*\) addr=$(address_of "${nodes%% *}"):.*/\1/p"); do
    query_self client kill id "$client" >/dev/null
  done
  for _ in 1 2 3 4 5 6 7 8; do
    query_self cluster nodes | grep -q 'myself.*\[' || return 0
    if is_first_node; then close_open_slots >/dev/null; else sleep 1; fi
  done
}

# All nodes have to forget a node within a minute, or gossip adds it again.
forget_step() {
  names=$(echo "$layout" | awk -v ids=" $* " 'index(ids, " " $1 " ") { printf " %s", $2 }')
  for master in $(echo "$layout" | awk -v ids=" $* " 'index(ids, " " $1 " ") && $5 == "-" && $3 == "up" { print $2 }'); do
    [ "$(query "$master" dbsize)" = 0 ] || because "$master has no hash slots but still has keys. Move or delete them." || return
  done
  # This node goes last, so that it repeats the step if it crashes halfway.
  for member in $(peers) "$node"; do for id; do query "$member" cluster forget "$id" >/dev/null; done; done
  echo "removing$names"
}

leave_topology() {
  ! serves_slots 127.0.0.1 || meet_peers
  follow_master_address >&2
  own_id=$(query_self cluster myid)
  waiting="waiting for ${nodes%% *} to remove this node from the cluster; its log shows the progress"
  [ ${#own_id} = 40 ] && ! serves_slots 127.0.0.1 || because "$waiting" || return
  for member in $nodes; do
    [ "$(slots_assigned "$member")" = 16384 ] && view=$(query "$member" cluster nodes) && [ -n "$view" ] &&
      ! echo "$view" | grep -q "^$own_id " || because "$waiting" || return
  done
}
