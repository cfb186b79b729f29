# Keeps the record of this node's copy of the data, and reads the records of other nodes. A record is the evidence that decides which node
# may become the master. It has these fields:
#   STATE    starting (the record isn't known yet), closed, ready (an eligible replica), candidate, master or stopping
#   EPOCH    increases whenever a node becomes the master or resumes that role; 0 if the origin of the data is unknown
#   MASTER   the master of that epoch, or '-'
#   OFFSET   a lower bound of the copy's replication offset in that epoch
#   COPY     whole, or partial if a restart may have lost some of the data
#   KIND     confirmed by the master, assumed by another node, leaving (a master that started a handover), or legacy (from version 0.6)
record_file=/tmp/record
load_record() { read -r my_state my_epoch my_master my_offset my_copy my_kind <$record_file; }
store_record() { echo "$my_state $my_epoch $my_master $my_offset $my_copy $my_kind" | save_file $record_file; }

# Other nodes read the record from the key pattern of a disabled ACL user. Unlike a key, a user isn't replicated or visible to apps.
record_user=topology-record-v1
record_pattern() { echo "~$node,$my_state,$my_epoch,$my_master,$my_offset,$my_copy,$my_kind"; }
record_settings() { user_setting "$record_user off $(record_pattern)"; }
publish_record() { store_record && [ "$(query_self acl setuser $record_user reset "$(record_pattern)")" = OK ]; }
set_state() { my_state=$1 && publish_record; }

# The saved record has the format: EPOCH MASTER OFFSET KIND STORAGE VALIDITY. STORAGE is aof, rdb or none. VALIDITY says when the files are
# whole: 'stopped' after a clean shutdown, 'always' if every write is flushed, or else the ID of the kernel's boot, because only a crash of
# the machine loses buffered writes.
saved_record_file=/data/record-v1
boot_id() { cat /proc/sys/kernel/random/boot_id 2>/dev/null || echo unknown; }
write_record() {
  save_master_name
  echo "$my_epoch $my_master $my_offset $my_kind $1 $2" | save_file_durably $saved_record_file
}
save_master_name() { :; }

# Saves the record, and fails if the files don't have the data that it describes yet. Call read_status for this node first.
save_record() {
  ! is_writing_first_aof || return
  if [ "$has_aof" = 0 ]; then write_record rdb -; elif [ "$my_copy" = whole ]; then write_record aof "$(running_validity)"; else
    write_record aof -
  fi
}

# After a full synchronization, a server appends to a temporary file until it has rewritten its AOF. Version 6.2 has no such file.
is_writing_first_aof() {
  [ "$has_aof" = 1 ] && [ "$rewrite" != no ] && { [ "$rewrite" = scheduled ] || has_temporary_aof || ! has_file /data/*/*.manifest; }
}
has_temporary_aof() { has_file /data/*/temp-*.incr; }
has_file() { for file; do [ ! -e "$file" ] || [ "${file#/data/removed/}" != "$file" ] || return 0; done; return 1; }

configured_storage() {
  if [ "$(setting appendonly no)" = yes ]; then echo aof; elif [ "$(setting save '""')" = '""' ]; then echo none; else echo rdb; fi
}
file_setting() { setting "$@" | tr -d '"'; }
snapshot_file() { echo "/data/$(file_setting dbfilename dump.rdb)"; }
has_data_files() {
  case $1 in
    aof) has_file /data/*/*.manifest /data/*.aof ;;
    rdb) has_file "$(snapshot_file)" ;;
    *) return 1 ;;
  esac
}

# Works out what the volume holds, before the server starts.
restore_record() {
  my_state=closed my_epoch=0 my_master=- my_offset=0 my_copy=partial my_kind=confirmed storage=none validity=-
  [ ! -s $saved_record_file ] || read -r my_epoch my_master my_offset my_kind storage validity <$saved_record_file
  adopt_legacy_volume
  if [ "$storage" != "$(configured_storage)" ] || ! has_data_files "$storage" || [ "$storage:$validity" = rdb:- ]; then
    my_epoch=0 my_offset=0
    [ "$my_master" != "$node" ] || my_master=-
  elif has_all_writes && ! has_temporary_aof; then
    my_copy=whole
  fi
  [ "$my_epoch" != 0 ] || my_state=starting my_copy=partial
  if [ "$storage:$my_copy" = aof:whole ]; then write_record aof "$(running_validity)"; else write_record "$storage" -; fi
  rm -f /data/*/temp-*.incr $waiting_file $promotion_request
  store_record
}
adopt_legacy_volume() { :; }
has_all_writes() { contains "stopped always $(boot_id)" "$validity"; }

# Prints the validity of a whole AOF while the server runs.
running_validity() { if [ "$(setting appendfsync everysec)" = always ]; then echo always; else boot_id; fi; }

# adopt_legacy_record EPOCH MASTER: creates the record for a volume of version 0.6 or earlier.
adopt_legacy_record() {
  my_epoch=$1 my_master=$2 my_offset=0 my_kind=legacy storage=$(configured_storage) validity=-
  [ "$storage" != aof ] || validity=stopped
}

record_clean_shutdown() { load_record && { [ "$my_copy" != whole ] || write_record "$(configured_storage)" stopped; }; }

# read_status NODE: sets variables from the node's INFO, and fails if it doesn't reply.
read_status() {
  read -r role upstream link history position is_syncing is_loading has_keys has_aof rewrite <<END
$(query_server "$1" info | summarize_info)
END
  upstream=$(name_of "$upstream")
  [ -n "$role" ]
}
summarize_info() {
  awk -F : '
    function text(name) { return info[name] == "" ? "-" : info[name] }
    { info[$1] = $2 }
    /^db[0-9]+:/ { has_keys = 1 }
    END {
      if (!("role" in info)) exit
      offset = info[info["role"] == "master" ? "master_repl_offset" : "slave_repl_offset"]
      rewrite = info["aof_rewrite_in_progress"] == 1 ? "running" : info["aof_rewrite_scheduled"] == 1 ? "scheduled" : "no"
      print info["role"], text("master_host"), text("master_link_status"), text("master_replid"), (offset > 0 ? offset : 0),
        info["master_sync_in_progress"] + 0, info["loading"] + 0, has_keys + 0, info["aof_enabled"] + 0, rewrite
    }'
}

# Prints the parts of the server's state that the record depends on.
observe_copy() {
  query_self info replication | grep -E '^(role|master_(host|link_status|replid|sync_in_progress)):'
  observe_files
}
observe_files() {
  ! has_temporary_aof || echo rewriting
  [ ! -e $promotion_request ] || echo promoting
}

# Reads this node's record and status. Data of unknown origin ranks above no data, and by the offset in its snapshot.
refresh_record() {
  load_record && read_status 127.0.0.1 && close_after_start && [ "$is_loading" = 0 ] || return
  [ "$my_state" = starting ] || return 0
  [ "$has_keys" = 0 ] || my_offset=$((position + 1))
  set_state closed
}

# The configuration file normally does this, but it can't define users if the AppHost does, or if the server has an ACL file.
close_after_start() {
  [ -z "${is_closed_after_start-}" ] || return 0
  refuse_promotion
  publish_record && is_closed_after_start=yes
}

# describe_copy NODE: prints NAME ROLE STATE EPOCH MASTER OFFSET COPY KIND HISTORY, or nothing if the node can't say what it has. A node of
# version 0.6 or earlier has the state 'legacy', and its master is the one that it replicates from.
describe_copy() (
  host=$1
  [ "$1" != "$node" ] || host=127.0.0.1
  users=$(query_server "$host" acl list)
  [ "${users#*user default }" != "$users" ] && read_status "$host" || exit
  IFS=, read -r name state epoch master offset copy kind <<END
$(echo "$users" | sed -n "s/^user $record_user [^~]*~\([^ ]*\).*/\1/p")
END
  case $state:$role in
    :*) name=$1 state=legacy epoch=$has_keys master=$upstream offset=$position copy=partial kind=legacy ;;
    starting:slave | master:slave) exit 1 ;;
    ready:slave) offset=$position && follows_recorded_master "$master" || exit ;;
  esac
  [ "$name" = "$1" ] || [ "${1#*.}" != "$1" ] || exit
  echo "$1 $role $state $epoch $master $offset $copy $kind $history"
)
follows_recorded_master() { [ "$upstream" = "$1" ]; }

# survey NODE...: describes the copies of these nodes, in parallel. The newest comes first.
survey() { { for member; do describe_copy "$member" & done && wait; } | newest_first; }
newest_first() { grep . | LC_ALL=C sort -k 4,4nr -k 6,6nr -k 1,1; }

# The following functions read the survey in $copies.
# copies_where CONDITION: prints the names of the nodes that match an awk condition.
copies_where() {
  echo "$copies" | awk -v self="$node" "NF { name = \$1; role = \$2; state = \$3; epoch = \$4; master = \$5; if ($1) print name }"
}
missing_from_survey() { for member; do [ -n "$(copies_where "name == \"$member\"")" ] || echo "$member"; done; }
newest_epoch() { echo "$copies" | awk 'NR == 1 { print $4 }'; }
newest_master() { echo "$copies" | awk 'NR == 1 && $4 > 1 { print $5 }'; }

# choose_copy MASTER: prints the node that should be the master. That's the last master if it still has all its data, or else the newest
# copy. An assumed epoch only names the master. Its data ranks with the epoch before it.
choose_copy() {
  echo "$copies" | awk -v last_master="$1" '
    { epoch = $8 == "assumed" ? $4 - 1 : $4 }
    NR == 1 { required_epoch = $8 == "legacy" ? 0 : epoch }
    NR == 1 || epoch > best_epoch || epoch == best_epoch && $6 > best_offset { best = $1; best_epoch = epoch; best_offset = $6 }
    $1 == last_master && $7 == "whole" && ($4 >= required_epoch || $8 == "legacy") { resumed = $1 }
    END { print (resumed != "" ? resumed : best) }'
}

# claim_epoch NEWEST_EPOCH: records this node as the master. Epochs follow the clock, so that a promotion by hand also supersedes the
# epochs of unreachable nodes. They advance by at least two, so that they supersede an assumed epoch. A caller sets $checked_at to the
# time before it checked the other nodes. If it's paused after that, its claim doesn't outrank the node that replaced it.
claim_epoch() {
  my_epoch=$(printf '%s\n' $((my_epoch + 2)) $((${1:-0} + 2)) "${checked_at:-$(date +%s)}" | sort -n | tail -n 1)
  my_master=$node my_offset=$position my_copy=whole my_kind=confirmed
}

# assume_master NODE: records that this node has synchronized with a master that hasn't claimed an epoch.
assume_master() {
  [ "$my_master" = "$1" ] && [ "$my_epoch" -gt 1 ] || my_epoch=$((my_epoch > 1 ? my_epoch + 1 : 2)) my_master=$1 my_kind=assumed
  my_offset=$position my_copy=whole
}

# Updates the record of a master, and claims an epoch if the node has just been promoted.
record_master_role() {
  [ "$my_state" = master ] || claim_epoch 0
  my_offset=$position
  save_record
  set_state master
}

# prove_copy MASTER: succeeds if this replica has synchronized with that node, and has saved the data. It then becomes eligible.
prove_copy() {
  # shellcheck disable=SC2046 # Each word is an argument.
  set -- $(describe_copy "$1")
  read_status 127.0.0.1 && [ "${2-}:$link:${9-}" = "master:up:$history" ] || return
  if [ "$5" = "$1" ] && [ "$3" != legacy ] && [ "$8" != assumed ]; then
    # A replica that is still catching up must not outrank the copies of the previous epoch.
    [ "$my_epoch" = "$4" ] || [ "$position" -ge "$6" ] || return
    my_epoch=$4 my_master=$1 my_offset=$position my_copy=whole my_kind=confirmed
  else
    assume_master "$1"
  fi
  if save_record; then set_state ready; else close_replica && return 1; fi
}

# Makes a replica ineligible if its files are being replaced.
close_if_resynchronizing() {
  [ "$my_state" != ready ] || { [ "$is_syncing" = 0 ] && ! is_writing_first_aof; } || close_replica
}
close_replica() { refuse_promotion; set_state closed; }
refuse_promotion() { :; }

# A master pauses writes for a handover, and they stay paused if it can't tell whether its successor was promoted.
handover_pause_milliseconds=20000
exit_pause_milliseconds=60000
pause_writes() { [ "$(query_self client pause "$1" write)" = OK ]; }
resume_writes() { query_self client unpause >/dev/null; }

# Prints the eligible replica that has the most data. Unlike the state, the master's own list shows whether the replica is connected.
choose_successor() {
  for successor in $(copies_where "role == \"slave\" && (state == \"ready\" && master == self || state == \"legacy\")"); do
    ! is_connected_replica "$successor" || { echo "$successor" && return; }
  done
}
is_connected_replica() ( own_history=$(describe_copy "$node" | cut -d ' ' -f 9) && read_status "$1" &&
  [ "$link:$history" = "up:$own_history" ] && { [ "$rewrite" = no ] || ! is_legacy "$1"; } )

# Succeeds if a replica is about to become eligible, because it's saving its copy or hasn't noticed that this node is the master.
expects_successor() {
  for replica in $(copies_where 'role == "slave" && state != "stopping"'); do
    (read_status "$replica" && [ "$link" = up ]) && return
  done
  return 1
}
is_legacy() { [ -n "$(copies_where "name == \"$1\" && state == \"legacy\"")" ]; }

# Records the node's final role and offset, and keeps other nodes from choosing it as a successor.
record_stop() {
  load_record && read_status 127.0.0.1 && [ "$is_loading" = 0 ] && [ "$my_state" != starting ] || return 0
  if [ "$role:$my_master" = "master:$node" ] && contains 'master stopping' "$my_state"; then
    my_offset=$position
  elif [ "$role" = master ]; then
    record_unclaimed_role
  elif [ "$my_state" = ready ] && follows_recorded_master "$my_master"; then
    my_offset=$position
  fi
  save_record
  set_state stopping
}
record_unclaimed_role() { claim_epoch 0; }

# The reason why the node is waiting. The health check prints it, and it's logged if the wait isn't just a part of a normal restart.
waiting_file=/tmp/waiting
seconds_before_logging=10
wait_because() {
  : "${waiting_since:=$(date +%s)}"
  echo "$*" | save_file $waiting_file
  if has_waited $seconds_before_logging && [ "$*" != "${logged_reason-}" ]; then logged_reason=$* && log "$*"; fi
  return 1
}
stop_waiting() { waiting_since='' logged_reason='' && rm -f $waiting_file; }
has_waited() { [ -n "${waiting_since-}" ] && [ $(($(date +%s) - waiting_since)) -ge "$1" ]; }
explain_wait() { [ ! -e $waiting_file ] || because "$(cat $waiting_file)"; }
wait_for_nodes() {
  wait_because "waiting for $(echo "$1" | xargs), which may have the latest writes." \
    "To continue and accept their loss, run 'sh $0 promote' on ${2:-another node}."
}

# Succeeds if the AppHost declared a limit for the wait, and it has passed. A node that rejects a new password isn't down.
prefers_availability() {
  [ -n "${availability_seconds-}" ] && has_waited "$availability_seconds" && { [ -z "$previous_hash" ] || ! is_rejected_by_peer; }
}

# The 'promote' command. The node's own loop performs the promotion, so that nothing else changes the record.
promotion_request=/tmp/promotion-request
promotion_result=/tmp/promotion-result
promotion_timeout=60
promote() {
  rm -f $promotion_result
  : >$promotion_request
  for _ in $(seq $promotion_timeout); do [ -e $promotion_result ] || sleep 1; done
  rm -f $promotion_request
  [ -e $promotion_result ] || because "$node wasn't promoted within $promotion_timeout seconds. It may still be loading its data." || return
  cat $promotion_result
  grep -q '^promoted' $promotion_result
}
answer_promotion() { log "$*" && rm -f $promotion_request && echo "$*" | save_file $promotion_result; }
confirm_promotion() { answer_promotion "promoted $node. Any writes that it didn't have are lost."; }
