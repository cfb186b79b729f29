# Decides when a cluster node may accept writes, serve replicas and be promoted. These checks have their own loop, because a failover can't
# wait for a slot move.

# configure NODE NAME VALUE...: changes settings of a running server.
configure() {
  configured=$1
  shift
  [ "$(query "$configured" "${config_command:=$(renamed_config)}" set "$@")" = OK ]
}

# The AppHost may have renamed CONFIG. If it disabled the command, the command gets a name that only the nodes know instead.
renamed_config() {
  name=$(settings | awk 'tolower($1 " " $2) == "rename-command config" { name = $3 } END { print (name == "" ? "config" : name) }')
  name=$(echo "$name" | tr -d "\"'")
  echo "${name:-$(sha256 "config ${REDIS_PASSWORD-}")}"
}
server_settings() {
  settings | awk -v name="$(renamed_config)" 'tolower($1 " " $2) == "rename-command config" { $3 = name } 1'
}

# view_of NODE: prints ID NAME FLAGS MASTER_ID IS_PING_PENDING HAS_SLOTS for each node that a node knows.
view_of() {
  query "$1" cluster nodes |
    awk '/@/ && $3 !~ /handshake/ { split($2, at, ","); print $1, (at[2] == "" ? "-" : at[2]), $3, $4, ($5 != 0), ($9 ~ /^[0-9]/) }'
}

# nodes_where CONDITION: prints the names of the nodes in $own_view that match an awk condition.
nodes_where() {
  echo "$own_view" | awk "NF { id = \$1; flags = \$3; master_id = \$4; is_ping_pending = \$5; has_slots = \$6; if ($1) print \$2 }"
}

# Sets the variables that describe this node's shard.
read_shard() {
  own_view=$(view_of 127.0.0.1)
  owner_id=$(echo "$own_view" | awk '$3 ~ /myself/ { print ($4 == "-" ? $1 : $4) }')
  [ -n "$owner_id" ] || return
  owner=$(nodes_where "id == \"$owner_id\"")
  [ "$role" != master ] || owner=$node
  shard_replicas=$(nodes_where "master_id == \"$owner_id\"")
  voters=$(nodes_where 'has_slots && flags ~ /master/')
  [ -n "$owner" ]
}
is_majority_of_voters() { [ $(($(count "$(echo "$1" | xargs)") * 2)) -gt "$(count "$(echo "$voters" | xargs)")" ]; }

# voters_where FUNCTION: prints the other masters for which a function succeeds.
voters_where() ( for voter in $voters; do [ "$voter" = "$owner" ] || { "$1" "$voter" && echo "$voter"; } & done; wait )

# sees_owner VOTER CONDITION: succeeds if the voter considers this shard's master an owner of slots, and the condition holds.
sees_owner() ( own_view=$(view_of "$1") && [ -n "$(nodes_where "id == \"$owner_id\" && flags ~ /master/ && has_slots && $2")" ] )

# A cluster replica knows its master by IP address, so the guard compares the master's name instead.
follows_recorded_master() { :; }
adopt_legacy_volume() { [ -s $saved_record_file ] || [ ! -s /data/nodes.conf ] || adopt_legacy_record 1 -; }

# Every node starts unable to accept writes, to replicate, or to start an election.
unreachable_replica_count=1000
saved_settings() {
  record_settings
  notice_settings
  echo "min-replicas-to-write $unreachable_replica_count"
  echo 'min-replicas-max-lag 10'
  echo 'cluster-replica-no-failover yes'
  echo 'masteruser replica-of-unknown'
  [ -n "$password" ] || echo 'masterauth none'
}
allow_writes() {
  [ -n "${are_writes_allowed-}" ] || configure 127.0.0.1 min-replicas-to-write "$(setting 'min-(replicas|slaves)-to-write' 0)" \
    min-replicas-max-lag "$(setting 'min-(replicas|slaves)-max-lag' 10)" || return
  are_writes_allowed=yes
}

max_quick_checks=25
max_urgent_checks=8
guard() {
  checks=0
  while :; do
    load_shape
    seen=$(observe_shard)
    if guard_shard; then
      checks=0
      save_notices
      for _ in $(seq "$idle_interval"); do sleep 1 && [ "$seen" = "$(observe_shard)" ] || break; done
    elif [ $((checks += 1)) -le $max_quick_checks ]; then
      sleep 0.3
    else
      sleep 1
    fi
  done
}

# Prints the state of the replication link, and whether this replica is waiting for a reply from its master.
observe_shard() {
  printf 'info replication\ncluster nodes\n' | query_self | awk '
    /^(role|master_(host|link_status|replid|sync_in_progress)):/
    /@/ { is_suspect[$1] = $5 != 0 || $3 ~ /,fail/ }
    $3 ~ /myself/ { owner = $4 }
    END { print owner, is_suspect[owner] }'
  observe_files
}
guard_shard() {
  refresh_record && read_shard || return
  if [ "$role" = master ]; then lead_shard; else follow_shard; fi
}

# This file exists while a node that started as a master doesn't know whether it's still the master.
unproven_marker=/tmp/unproven
is_proven_master() { [ ! -e $unproven_marker ]; }
record_unclaimed_role() { ! is_proven_master || is_detached || claim_epoch 0; }

lead_shard() {
  ! is_detached || rewrite_detached_files || return
  is_rewriting_files=
  [ ! -e $promotion_request ] || { rm -f $unproven_marker && confirm_promotion; }
  is_proven_master || can_resume || return
  rm -f $unproven_marker
  stop_waiting
  read_status 127.0.0.1 && [ "$role" = master ] && record_master_role && allow_writes || return
  allow_replicas_of "$node"
  allow_election
  authenticate_as ''
}

# Succeeds if no replica has replaced this restarted master or is about to, and its copy is the shard's best.
can_resume() {
  [ -n "$shard_replicas" ] && contains "$(echo "$voters" | xargs)" "$node" || return 0
  is_majority_of_voters "$node $(voters_where hears_owner)" ||
    wait_because "waiting for a majority of the masters to confirm that $node still owns its hash slots" || return
  close_shard_replicas || return
  survey_shard
  rival=$(copies_where 'name != self && role == "master" && epoch' | head -n 1)
  [ -z "$rival" ] || ! serves_slots "$rival" || wait_because "waiting to replicate from $rival, which has replaced this node" || return
  if [ -n "$missing$(copies_where 'state == "legacy"')" ]; then
    is_majority_of_voters "$node $(voters_where trusts_owner)" ||
      wait_because "waiting for the other masters to stop considering $node failed" || return
  fi
  [ -z "$missing" ] || [ "$my_copy" = whole ] || prefers_availability || wait_for_nodes "$missing" "$node" || return
  [ "$chosen" = "$node" ] || ask_legacy_replica || wait_because "waiting for $chosen, which has the latest writes, to take over" || return
  claim_epoch "$(newest_epoch)"
}
close_shard_replicas() {
  copies=$(survey $shard_replicas)
  for replica in $(copies_where 'role == "slave" && state != "legacy"'); do
    configure "$replica" cluster-replica-no-failover yes || return
  done
}
hears_owner() { sees_owner "$1" '!is_ping_pending'; }
trusts_owner() { sees_owner "$1" '!is_ping_pending && flags !~ /,fail/'; }

# A replica of version 0.6 or earlier doesn't take over on its own. This function always fails.
ask_legacy_replica() { ! is_legacy "$chosen" || force_failover "$chosen" force; return 1; }

# Sets $copies, $missing and $chosen for this shard. A record that names another master may be from another shard, so it ranks lowest.
survey_shard() {
  copies=$(survey "$owner" $shard_replicas | awk -v owner="$owner" '$1 != owner && $5 != owner && $4 > 1 { $4 = 1 } 1' | newest_first)
  missing=$(missing_from_survey "$owner" $shard_replicas)
  chosen=$(choose_copy "$owner")
}

follow_shard() {
  rm -f $unproven_marker
  is_rewriting_files=
  [ "$my_state" != master ] && { [ "$my_state" != ready ] || [ "$my_master" = "$owner" ]; } || close_replica
  close_if_resynchronizing
  was_ready=$my_state
  if is_owner_lost || is_upgrading; then allow_election; else
    refuse_promotion
    # The next steps can wait for the failed master to reply, which would delay the election.
    [ "$my_state:$link" != ready:down ] || [ "$checks" -ge $max_urgent_checks ] || return
  fi
  identify_owner
  if [ "$link" = up ] && prove_copy "$owner"; then
    [ ! -e $promotion_request ] ||
      answer_promotion "$node is replicating from $owner. To fail over without a loss, run 'sh $0 leave' there."
    stop_waiting && allow_writes && allow_replicas_of "$owner" && [ "$was_ready" = ready ] &&
      [ -z "$(nodes_where "id == \"$owner_id\" && is_ping_pending")" ]
  else
    replace_owner
    return 1
  fi
}

# Succeeds if this replica is eligible, and its master crashed or is partitioned instead of having stopped gracefully.
is_owner_lost() {
  [ "$my_state" = ready ] || return
  [ "$link" != up ] || [ -n "$(nodes_where "id == \"$owner_id\" && (is_ping_pending || flags ~ /,fail/)")" ] || return
  is_majority_of_voters "$(voters_where misses_owner)" && [ -z "$(voters_where has_notice)" ] && ! has_notice 127.0.0.1
}

# A master leaves its notice while it's still reachable, so the notices are read after the views.
misses_owner() { sees_owner "$1" is_ping_pending && notices=$(notices_of "$1") && ! covers_own_epoch "$notices"; }
has_notice() { notices=$(notices_of "$1") && covers_own_epoch "$notices"; }
covers_own_epoch() { echo "$1" | awk -v name="$owner" -v epoch="$my_epoch" '$1 == name && $2 >= epoch { found = 1 } END { exit !found }'; }
allow_election() { configure 127.0.0.1 cluster-replica-no-failover "$(setting 'cluster-(replica|slave)-no-failover' no)"; }
refuse_promotion() { configure 127.0.0.1 cluster-replica-no-failover yes; }

# Version 0.6 and earlier mistake the 'nofailover' flag for a failure, so a synchronized replica doesn't set it while such a node remains.
is_upgrading() {
  [ -z "${is_upgraded-}" ] && [ "$my_state:$link" = ready:up ] || return
  copies=$(survey $nodes)
  [ -z "$(copies_where 'state == "legacy"')" ] || return 0
  [ -n "$(missing_from_survey $nodes)" ] || is_upgraded=yes
  return 1
}

# Takes over from a master that has restarted without all its data, if this replica has the best copy.
replace_owner() {
  survey_shard
  if [ -n "$(copies_where "name == \"$owner\" && (state == \"master\" || state == \"legacy\" && role == \"master\")")" ]; then
    [ ! -e $promotion_request ] || answer_promotion "$node is still synchronizing with $owner, which is running as the master."
    stop_waiting
  elif [ -e $promotion_request ]; then
    force_failover 127.0.0.1 "$(promotion_mode)"
  elif [ -n "$missing" ] && ! prefers_availability; then
    wait_for_nodes "$missing" "$(copies_where "name != \"$owner\"" | head -n 1)"
  elif [ "$chosen" != "$node" ] || is_writing_first_aof || [ -n "$(copies_where 'state == "starting"')" ]; then
    wait_because "waiting for $chosen, which has the latest writes, to serve the shard"
  elif [ "$(date +%s)" -ge "${next_election:-0}" ] && owner_has_slots; then
    log "taking over from $owner, which is unreachable or doesn't have the latest writes"
    force_failover 127.0.0.1 force
    next_election=$(($(date +%s) + manual_failover_seconds))
  fi
}

# TAKEOVER needs no votes, but it keeps the replica's epoch if that's already the highest. A master with the same epoch could then reclaim
# its slots. So if the master has the highest epoch, FORCE goes first. It starts an election, which raises that epoch even without a vote.
promotion_mode() {
  epochs=$(query_self cluster info)
  if [ "$(echo "$epochs" | field cluster_my_epoch)" = "$(echo "$epochs" | field cluster_current_epoch)" ] && owner_has_slots; then
    echo force
  else
    echo takeover
  fi
}
owner_has_slots() { [ -n "$(nodes_where "id == \"$owner_id\" && has_slots")" ]; }

# force_failover REPLICA MODE: runs CLUSTER FAILOVER with FORCE or TAKEOVER. That replaces whichever master the replica has at that moment,
# and an election or a resize can give it another one. The Lua script checks the master and starts the failover atomically. If the server
# denies EVAL, the check is a separate command.
force_failover_script="if not redis.call('cluster', 'nodes'):find('myself,slave%S* ' .. ARGV[1]) then return 'SKIPPED' end
return redis.call('cluster', 'failover', ARGV[2])"
force_failover() {
  case $(query "$1" eval "$force_failover_script" 0 "$owner_id" "$2") in
    OK | SKIPPED | '') ;;
    *) query "$1" cluster nodes | grep -q "myself,slave[^ ]* $owner_id" && query "$1" cluster failover "$2" >/dev/null ;;
  esac
}

# The server abandons a manual failover after this time.
manual_failover_seconds=5

# Only the proven master of this name and its replicas have the user, so a replica can't copy another node that has its master's address.
# A master of version 0.6 or earlier has no such user, and is identified by its node ID instead.
identify_owner() {
  if [ "$(describe_copy "$owner" | cut -d ' ' -f 3)" = legacy ] && [ "$(query "$upstream" cluster myid)" = "$owner_id" ]; then
    authenticate_as ''
  else
    authenticate_as "replica-of-$owner"
  fi
}
authenticate_as() {
  if [ -n "$password" ]; then configure 127.0.0.1 masteruser "$1"; else configure 127.0.0.1 masteruser "$1" masterauth "${1:+none}"; fi
}

# The user has the same passwords as the default user, which has two during a rotation.
allow_replicas_of() {
  hashes=$(query_self acl getuser default | sed -n 's/^[0-9a-f]\{64\}$/#&/p; /^nopass$/p' | xargs)
  [ -z "$hashes" ] || echo "acl setuser replica-of-$1 resetpass $hashes on +psync +sync +replconf +ping" | query_self >/dev/null
}

# A notice says that a master stopped gracefully in an epoch, so its replicas may be behind. Other nodes keep it as a disabled ACL user.
notice_prefix=topology-stopped-v1-
notices_file=/data/notices-v1

# Prints NAME EPOCH for each notice that a node has, and fails if it doesn't reply.
notices_of() {
  users=$(query "$1" acl list)
  [ "${users#*user default }" != "$users" ] && echo "$users" | sed -n "s/^user $notice_prefix\([^ ]*\) [^~]*~\([0-9]*\).*/\1 \2/p"
}
save_notices() {
  notices=$(notices_of 127.0.0.1) || return 0
  [ "$notices" = "$(cat $notices_file 2>/dev/null)" ] || echo "$notices" | save_file_durably $notices_file
}
notice_settings() {
  grep -s . $notices_file | while read -r name epoch; do user_setting "$notice_prefix$name off ~$epoch"; done
}

# Writes stay paused until the server exits, because a replica can still win an election that CLUSTER FAILOVER started.
notice_timeout=5
leave_notice() {
  [ "$role" = master ] && read_shard && [ -n "$shard_replicas" ] && serves_slots 127.0.0.1 || return 0
  pause_writes $exit_pause_milliseconds
  (
    for peer in $(nodes_where 'flags !~ /myself/'); do
      with_timeout $notice_timeout query "$peer" acl setuser "$notice_prefix$node" reset "~$my_epoch" >/dev/null &
    done
    wait
  )
  close_shard_replicas
  log 'stopping without a successor, so its hash slots are unavailable until this node is back'
}

prepare_to_stop() {
  refuse_promotion
  save_notices
  record_stop
}

# Runs a manual failover to the eligible replica that has the most data.
transfer_role() {
  pause_resharding
  load_record
  while is_server_listening && is_proven_master; do
    read_status 127.0.0.1 && read_shard || continue
    [ "$role" = master ] && serves_slots 127.0.0.1 || break
    copies=$(survey $shard_replicas)
    successor=$(choose_successor)
    [ -n "$successor" ] || { expects_successor && sleep 0.2 && continue; } ||
      because "$node is still the master, because no replica is eligible" || return
    fail_over_to "$successor"
  done
}
fail_over_to() {
  pause_writes $handover_pause_milliseconds || return
  query "$1" cluster failover >/dev/null
  deadline=$(($(date +%s) + manual_failover_seconds))
  until [ "$(query_self role | head -n 1)" = slave ]; do [ "$(date +%s)" -le $deadline ] && sleep 0.02 || return; done
  resume_writes
  assume_master "$1"
  save_record
  publish_record
}
pause_resharding() { :; }
