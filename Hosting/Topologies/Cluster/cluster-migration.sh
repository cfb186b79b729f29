# Moves hash slots with the server's atomic slot migration (Redis 8.4 or Valkey 9, and later), which is much faster than moving keys and
# never leaves a slot half moved. redis-cli still decides how many slots move between which masters.

# After this many consecutive failures, redis-cli moves the keys instead. A migration fails if its slots are written too fast to catch up.
max_migration_failures=3
migration_failures_file=/tmp/migration-failures
# The number of seconds that a node can take to reply while it's migrating.
migration_reply_timeout=30

# Redis completes an import without the keys that min-replicas-to-write rejects, and a restarted node has that setting for a while.
# An import doesn't survive a restart, so it's enough to check the setting at the moment that the import starts.
import_script="if redis.call('info', 'replication'):find('min_slaves_good_slaves') then
return redis.error_reply('ERR min-replicas-to-write could reject the imported keys') end
return redis.call('cluster', 'migration', 'import', unpack(ARGV))"

can_migrate_atomically() {
  [ "$(cat $migration_failures_file 2>/dev/null | wc -l)" -lt $max_migration_failures ] || return
  has_cluster_command migrateslots || { has_cluster_command migration && [ "$(setting 'min-(replicas|slaves)-to-write' 0)" = 0 ]; }
}
has_cluster_command() { query_self command info "cluster|$1" | grep -q "^cluster|$1"; }

# Carries out $moves, which is the plan of 'redis-cli --cluster rebalance'.
migrate_atomically() {
  echo "$moves" | grep . | while read -r slots source recipient; do
    with_timeout $migration_reply_timeout migrate_slots "$slots" "$source" "$recipient" </dev/null || exit
  done
}

# migrate_slots COUNT SOURCE TARGET: stops early if the shape changes.
migrate_slots() {
  cancel_migrations "$2" "$3"
  ranges=$(first_slots "$2" "$1") owned=$(first_slots "$3" 16384) initial_shape=$shape
  # shellcheck disable=SC2086 # Each number is an argument.
  refusal=$(start_migration "$2" "$3" $ranges | grep -E '^(ERR|NOPERM) ')
  while is_migrating "$2" "$3" && load_shape && [ "$shape" = "$initial_shape" ]; do sleep 1; done
  cancel_migrations "$2" "$3"
  [ "$shape" = "$initial_shape" ] || because 'canceled a slot move, because the size has changed' || return
  ranges=$(first_slots "$3" 16384)
  if [ -n "$ranges" ] && [ "$ranges" != "$owned" ]; then
    rm -f $migration_failures_file
  else
    echo >>$migration_failures_file
    because "moving slots from $2 to $3 failed and will be retried: ${refusal:-the logs of these nodes show the cause}"
  fi
}

# start_migration SOURCE TARGET FIRST LAST...: prints the server's reply.
start_migration() (
  source=$1 recipient=$2
  shift 2
  if has_cluster_command migrateslots; then
    query "$source" cluster migrateslots slotsrange "$@" node "$(query "$recipient" cluster myid)"
  else
    query "$recipient" eval "$import_script" 0 "$@"
  fi
)

# first_slots NODE COUNT: prints the first and last slot of each range that makes up the node's lowest slots.
first_slots() {
  query "$1" cluster nodes | awk -v left="$2" '$3 ~ /myself,master/ {
    for (i = 9; i <= NF && left > 0; i++) if ($i !~ /^\[/) {
      last = split($i, range, "-") == 2 ? range[2] : range[1]
      if (last - range[1] >= left) last = range[1] + left - 1
      printf "%d %d ", range[1], last
      left -= last - range[1] + 1
    }
  }'
}

# The following functions send both the Redis command and the Valkey command. A server rejects the one that it doesn't know.
is_migrating() {
  for side; do query "$side" cluster migration status all; query "$side" cluster getslotmigrations; done |
    awk 'key == "state" && !/^(completed|success|failed|cancell?ed)$/ { found = 1 } { key = $0 } END { exit !found }'
}
cancel_migrations() {
  for side; do query "$side" cluster migration cancel all; query "$side" cluster cancelslotmigrations; done >/dev/null
}
