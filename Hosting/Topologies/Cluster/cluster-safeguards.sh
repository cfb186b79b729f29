# Keeps a slot move from losing keys or functions. $moves has one line for each planned move: COUNT SOURCE TARGET.

# The share of a node's memory limit, in percent, that its data may fill after a move.
max_memory_percent=90
# The number of seconds that measuring the slots of one move can take.
measuring_timeout=300
# MIGRATE blocks both masters, so the node timeout is raised for a key of this size, by one second for every 2 MiB.
slow_key_bytes=4194304
# The first file holds that timeout in milliseconds. The second has a line for each setting to restore: NODE NAME RUN_ID VALUE.
# Both can outlive an upgrade, so their names end with the version of their format.
transfer_timeout_file=/data/resharding-timeout-v1
changed_settings_file=/data/resharding-settings-v1

# has_room BYTES LARGEST_KEY CONTAINER_LIMIT: reads a node's INFO, and applies the same rule as RedisLib. The data also fills the
# replication backlog, and a key occupies a client buffer while it's received.
has_room() {
  awk -F : -v bytes="$1" -v largest="$2" -v limit="$3" -v percent=$max_memory_percent '
    function min(a, b) { return a < b ? a : b }
    function lower_limit(value) { if (value > 0 && (!limit || value < limit)) limit = value }
    { info[$1] = $2 + 0 }
    END {
      limit += 0; lower_limit(info["maxmemory"]); lower_limit(info["total_system_memory"])
      backlog = info["repl_backlog_active"] * min(bytes, info["repl_backlog_size"] - info["repl_backlog_histlen"])
      clients = info["mem_clients_normal"]
      needed = info["used_memory"] - info["mem_not_counted_for_evict"] - clients + bytes + (backlog > 0 ? backlog : 0)
      peak = needed + (largest > clients ? largest : clients)
      exit !("used_memory" in info) || bytes && limit && (needed > limit * percent / 100 || peak > limit)
    }'
}

# Returns the size of a slot and of its largest key. The size is extrapolated for very many keys, so that the node isn't blocked.
measure_script="local keys, total, largest = redis.call('cluster', 'getkeysinslot', ARGV[1], 50000), 0, 0
for _, key in ipairs(keys) do local size = (redis.call('memory', 'usage', key, 'samples', 10000) or 0) + 32
total, largest = total + size, math.max(largest, size) end
local scale = redis.call('cluster', 'countkeysinslot', ARGV[1]) / math.max(1, #keys)
return string.format('%.0f %.0f', largest + (total - largest) * scale, largest)"

# Prints TARGET BYTES LARGEST_KEY for each move. A source gives up its lowest slots first. If it can't be measured, all its data counts.
measure_moves() {
  echo "$moves" | awk 'NF { print $0, taken[$2] + 0; taken[$2] += $1 }' | while read -r slots source recipient skipped; do
    used=$(query "$source" info memory </dev/null | field used_memory)
    first_slots "$source" $((skipped + slots)) </dev/null | awk -v skip="$skipped" -v script="$(echo "$measure_script" | tr '\n' ' ')" '
      { for (i = 1; i < NF; i += 2) for (slot = $i; slot <= $(i + 1); slot++) if (++n > skip) print "eval \"" script "\" 0 " slot }' |
      with_timeout $measuring_timeout query "$source" | awk -v slots="$slots" -v recipient="$recipient" -v used="$used" '
        /^[0-9]+ [0-9]+$/ { measured++; bytes += $1; if ($2 > largest) largest = $2 }
        END { if (measured < slots) bytes = largest = used; if (bytes != "") printf "%s %.0f %.0f\n", recipient, bytes, largest }'
  done
}

recipients() { echo "$moves" | awk 'NF && !seen[$3]++ { print $3 }'; }
shard_of() { echo "$layout" | awk -v id="$(query "$1" cluster myid)" '($1 == id || $5 == id) && $3 != "down" { print $2 }'; }

# Checks that the moves fit on their targets and the targets' replicas, and saves the timeout that the largest key needs.
check_sizes() {
  sizes=$(measure_moves)
  [ "$(count "$(echo "$sizes" | tr '\n' ' ')")" = "$(count "$(echo "$moves" | tr '\n' ' ')")" ] ||
    because 'waiting for the masters to report the size of their slots' || return
  container_limit=$(cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes 2>/dev/null | head -n 1)
  for recipient in $(recipients); do
    incoming=$(echo "$sizes" | awk -v to="$recipient" '$1 == to { sum += $2; if ($3 > max) max = $3 } END { printf "%.0f %.0f", sum, max }')
    for copy in "$recipient" $(shard_of "$recipient"); do
      usage=$(query "$copy" info)
      [ -n "$usage" ] || because "waiting for $copy to respond" || return
      echo "$usage" | has_room "${incoming% *}" "${incoming#* }" "$container_limit" ||
        because "the data does not fit in $1 shards, because $copy has no room for $((${incoming% *} / 1048576)) MB more." \
          'Delete keys, raise the memory limit, or restore the previous size.' || return
    done
  done
  echo "$sizes" | awk -v slow=$slow_key_bytes '$3 > max { max = $3 } END { if (max >= slow) printf "%.0f\n", 60000 + max / 2097 }' \
    >$transfer_timeout_file
}

# Prints the number of function libraries of a node. Fails if the node replies with an error or not at all.
count_libraries() {
  query "$1" info memory | awk -F : '{ info[$1] = $2 } END { print info["number_of_libraries"] + 0; exit !("used_memory" in info) }'
}

# Prints NAME CHECKSUM NODE for each function library of a node. Fails if a reply is missing, because that could hide a conflict.
list_libraries() {
  expected=$(count_libraries "$1") || return
  libraries=$(query "$1" function list | awk 'key == "library_name" { printf "%s ", $0 } { key = $0 }')
  [ "$(count "$libraries")" -ge "$expected" ] || return
  for library in $libraries; do
    code=$(query "$1" function list libraryname "$library" withcode | sed '1,/^library_code$/d')
    [ -n "$code" ] || return
    echo "$library $(printf %s "$code" | cksum | tr ' ' -) $1"
  done
}

# Gives each target the libraries of its sources, unless that would replace one with different code. A new shard has nothing to keep.
copy_functions() {
  for recipient in $(recipients); do
    holders=$(echo "$moves" | awk -v to="$recipient" '$3 == to { print $2 }')
    own_line=$(query "$recipient" cluster nodes | grep myself) || because "waiting for $recipient to respond" || return
    # The slots follow the eighth field.
    [ "$(count "$own_line")" -le 8 ] || holders="$holders $recipient"
    listed=$(for holder in $holders; do list_libraries "$holder" || exit; done) ||
      because 'waiting for the masters to list their function libraries' || return
    echo "$listed" | awk '
      $1 in code && code[$1] != $2 {
        print "the function library " $1 " has different code on " holder[$1] " and " $3 ". Load the same version on both."
        exit 1
      }
      { code[$1] = $2; holder[$1] = $3 }' || return
  done
  echo "$moves" | while read -r _ source recipient; do
    [ -z "$source" ] || copy_libraries "$source" "$recipient" </dev/null ||
      because "failed to copy the functions from $source to $recipient" || exit
  done
}
copy_libraries() {
  expected=$(count_libraries "$1") || return
  [ "$expected" != 0 ] || return 0
  cli -h "$(host_of "$1")" -p "$port" -D '' function dump >/tmp/functions &&
    [ "$(query "$2" -X payload function restore payload replace </tmp/functions)" = OK ]
}

get_setting() { query "$1" config get "$2" | awk -v name="$2" 'NR == 1 && $0 != name { exit } NR == 2'; }
run_id_of() { query "$1" info server | field run_id; }

# change_setting NODE NAME VALUE: saves the current value first, so that it's restored even after a crash.
change_setting() {
  run_id=$(run_id_of "$1") original=$(get_setting "$1" "$2")
  [ -n "$run_id" ] && [ -n "$original" ] || return
  [ "$original" != "$3" ] || return 0
  grep -q "^$1 $2 $run_id " $changed_settings_file 2>/dev/null || echo "$1 $2 $run_id $original" >>$changed_settings_file
  [ "$(query "$1" config set "$2" "$3")" = OK ]
}

# restore_setting NAME: fails if a remaining node doesn't respond. The next call tries that node again. A node that has restarted
# keeps its value, because its configuration may have changed.
restore_setting() {
  [ -s $changed_settings_file ] || return 0
  while read -r changed name saved_run_id original; do
    if [ "$name" = "$1" ]; then
      run_id=$(run_id_of "$changed" </dev/null)
      case $run_id in
        '') ;;
        "$saved_run_id") [ -z "$(query "$changed" config set "$name" "$original" </dev/null)" ] || continue ;;
        *) continue ;;
      esac
      contains "$nodes" "$changed" || continue
    fi
    echo "$changed $name $saved_run_id $original"
  done <$changed_settings_file | save_file $changed_settings_file
  ! grep -q " $1 " $changed_settings_file
}

# If the data grows during the move, a target has to reject keys instead of evicting them.
prevent_eviction() {
  for recipient in $(recipients); do
    for copy in $(shard_of "$recipient"); do
      [ "$(get_setting "$copy" maxmemory)" = 0 ] || change_setting "$copy" maxmemory-policy noeviction
    done
  done
}

# move_keys SUBCOMMAND [OPTION...]: runs redis-cli with the timeouts that the largest key needs.
move_keys() {
  [ -s $transfer_timeout_file ] || { manage_cluster "$@"; return; }
  transfer_timeout=$(cat $transfer_timeout_file)
  running=$(echo "$layout" | awk '$3 != "down" { print $2 }')
  for voter in $running; do
    current=$(get_setting "$voter" cluster-node-timeout)
    [ "${current:-0}" -ge "$transfer_timeout" ] || change_setting "$voter" cluster-node-timeout "$transfer_timeout" ||
      because "a very large key has to move, but cluster-node-timeout can't be raised on $voter. Allow CONFIG, or split the key." || return
  done
  manage_cluster "$@" --cluster-timeout "$transfer_timeout"
  set -- $?
  # The replicas are blocked next, while they apply the key.
  for _ in 1 2; do
    sleep 2
    for voter in $running; do with_timeout $((transfer_timeout / 1000)) query "$voter" ping >/dev/null; done
  done
  restore_setting cluster-node-timeout
  return "$1"
}
