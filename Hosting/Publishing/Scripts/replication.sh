# Functions for a master or replica. Every node starts as a replica, so it can't accept writes or serve other replicas until the records
# show that it should be the master.

# Version 0.6 and earlier read the last known master from this file, and from the ROLE of other nodes.
master_file=/data/master
save_master_name() {
  if [ "$my_master" = - ]; then rm -f $master_file; else echo "$my_master" | save_file_durably $master_file; fi
}
initial_master() {
  case $my_master in
    -) echo 127.0.0.1 ;;
    "$node") echo "$node" ;;
    *) host_of "$my_master" ;;
  esac
}

# Those versions wrote the file whenever the master changed, so the time of the file orders the masters.
adopt_legacy_volume() {
  [ -s $master_file ] || return 0
  set -- "$(name_of "$(cat $master_file)")"
  [ "$1" = "$my_master" ] || adopt_legacy_record "$(date -r $master_file +%s)" "$1"
}

# A replica that has synchronized stays ready while its master is down, so that it keeps serving reads.
master_down_marker=/tmp/master-down
wait_to_start() { rm -f $master_down_marker $handover_file && restore_record; }
saved_settings() { record_settings; }
max_quick_retries=25

is_master() { [ "$(query "$1" role | head -n 1)" = master ]; }
observe() { observe_copy; }
reconcile() { follow_master; }
follow_master() {
  checked_at=$(date +%s)
  refresh_record || return
  if [ -e $promotion_request ]; then promote_by_request; elif [ "$role" = master ]; then lead; else follow; fi
}

lead() {
  [ "$my_state" = master ] || accept_promotion || return
  synchronized_history=$history
  record_master_role
  copies=$(survey_members)
  rival=$(copies_where "epoch > $my_epoch && master != self || role == \"master\" && state == \"legacy\"" | head -n 1)
  if [ -z "$rival" ]; then
    stop_waiting && confirm_leadership
  elif must_yield_to "$rival"; then
    log "stepping down, because $rival is newer" && replicate_from "$rival" && return 1
  else
    wait_because "$rival was promoted while $node was the master. Run 'sh $0 promote' on the one whose data you want to keep."
  fi
}
accept_promotion() { :; }
prepare_promotion() { :; }
confirm_leadership() { :; }
must_yield_to() { [ -n "$availability_seconds" ] && ! is_legacy "$1"; }
detach() { query_self replicaof 127.0.0.1 "$idle_port" >/dev/null; }
replicate_from() { query_self replicaof "$(host_of "$1")" "$port" >/dev/null; }

follow() {
  followed=$upstream
  notice_new_master
  close_if_resynchronizing
  if [ "$link" = up ] && prove_copy "$followed"; then
    synchronized_history=$history
    rm -f $master_down_marker
    allow_promotion
    return
  fi
  monitored=$(monitored_master)
  copies=$(survey_members)
  master=$(find_master)
  if [ -n "$master" ]; then connect_to "$master"; else
    [ "$my_state" != ready ] || : >$master_down_marker
    elect
  fi
  return 1
}
allow_promotion() { stop_waiting; }
monitored_master() { :; }

# Handles a change of master by FAILOVER, a sentinel or an operator. A new replication ID shows that the node has synchronized with the new
# master, which may have crashed since then without recording its role.
notice_new_master() {
  contains 'ready master' "$my_state" && [ "$followed" != "$my_master" ] || return 0
  if [ "$history" != "${synchronized_history-}" ] && is_named "$followed"; then
    assume_master "$followed"
    save_record && set_state ready && return
  fi
  [ "$my_state" != ready ] || my_offset=$position
  close_replica
}
is_named() { [ "$1" != 127.0.0.1 ] && [ "$1" != "$node" ]; }

# Surveys the nodes. The newest record and the sentinels can name a master that is being removed, so that node is surveyed too.
survey_members() (
  # shellcheck disable=SC2046 # Each word is an argument.
  copies=$(survey "$node" $(peers)) asked="$node $nodes - 127.0.0.1"
  for named in ${followed-} ${monitored-} "$(newest_master)"; do
    while [ -n "$named" ] && ! contains "$asked" "$named"; do
      asked="$asked $named"
      copies=$({ echo "$copies" && describe_copy "$named"; } | newest_first)
      named=$(newest_master)
    done
  done
  echo "$copies"
)

# Prints the master to replicate from. It never changes from one master to another. It skips a master that hasn't claimed an epoch, whose
# promotion may have been abandoned. It also skips a master of an earlier epoch, unless the sentinels have kept that one.
find_master() {
  required_epoch=$((my_epoch - 1))
  [ "$my_kind" != legacy ] || required_epoch=0
  {
    copies_where "role == \"master\" && name == \"$followed\""
    copies_where "role == \"master\" && (state == \"legacy\" || state == \"master\" && epoch >= $required_epoch)"
    [ -z "$(copies_where "name == \"$monitored\" && state == \"master\"")" ] || ! must_yield_to "$monitored" || echo "$monitored"
  } | head -n 1
}

connect_to() {
  stop_waiting
  rm -f $master_down_marker
  if [ "$1" != "$followed" ]; then
    close_and_check_role && log "replicating from $1" && replicate_from "$1"
  elif must_reconnect "$(host_of "$1")"; then
    close_and_check_role && detach && replicate_from "$1"
  fi
}

# Keeps sentinels from changing this replica's role, and succeeds if they haven't changed it since it was read. A survey can take seconds,
# and REPLICAOF would undo a promotion that happened in that time.
close_and_check_role() { refuse_promotion && (read_status 127.0.0.1 && [ "$role:$upstream" = "slave:$followed" ]); }

# must_reconnect HOST: succeeds if this replica uses the idle port or another name for its master, or may be trying the master's old IP
# address. It would keep trying that address for a minute, but switching to another master and back forces a new connection.
must_reconnect() {
  case $(query_self role | head -n 4 | xargs) in
    slave*' connecting') ;;
    "slave $1 $port "*) return 1 ;;
    slave*) ;;
    *) return 1 ;;
  esac
}

# Promotes this node if the records show that it should be the master.
elect() {
  is_elected && close_and_check_role || return
  [ "$my_state" != ready ] || my_offset=$position
  set_state candidate
  [ "$followed" = "$node" ] || detach
  close_other_replicas
  is_closed=$?
  copies=$(survey_members)
  if [ $is_closed = 0 ] && is_elected && prepare_promotion; then become_master; else set_state closed; fi
}
is_elected() {
  last_master=$(newest_master)
  missing=$(missing_from_survey $nodes ${last_master#-} $monitored | sort -u)
  chosen=$(choose_copy "$last_master")
  if [ -n "$missing" ] && ! is_last_master_confirmed && ! prefers_availability; then wait_for_nodes "$missing" "$chosen" || return; fi
  rival=$(copies_where 'name != self && (role == "master" || state == "candidate")' | head -n 1)
  [ -z "$rival" ] || wait_because "waiting for $rival, which is or may become the master" || return
  rival=$(legacy_rival)
  [ -z "$rival" ] || wait_for_nodes "$rival" "$chosen" || return
  [ "$chosen" = "$node" ] || wait_because "waiting for $chosen, which has the latest writes, to become the master" || return
  ! is_writing_first_aof || wait_because 'saving its copy before it becomes the master'
}
is_last_master_confirmed() { return 1; }
close_other_replicas() { :; }

# Prints a node of version 0.6 or earlier that might promote itself, because it was the master or the master has lost its data.
legacy_rival() {
  copies_where "state == \"legacy\" && (master == name || epoch && \"$chosen\" != \"$last_master\")" | head -n 1
}

# The claim is saved first, so that it survives a crash after the first write.
become_master() {
  read_status 127.0.0.1 || return
  log "becoming the master${missing:+ without $(echo "$missing" | xargs), whose latest writes are lost if it has any}"
  claim_epoch "$(newest_epoch)"
  save_record
  query_self replicaof no one >/dev/null
  if is_master 127.0.0.1; then set_state master; else set_state closed && return 1; fi
}

promote_by_request() {
  followed=$upstream
  copies=$(survey_members) missing=''
  master=$(find_master)
  [ "$role" = master ] || ! is_master "$upstream" || master=$upstream
  if [ "$role" != master ] && [ -n "$master" ]; then
    answer_promotion "$master is running as the master. To fail over without a loss, run 'sh $0 leave' there."
  elif reason=$(can_promote); then
    close_other_replicas
    prepare_promotion && become_master || return
    for rival in $(copies_where 'role == "master" && name != self'); do
      query "$rival" replicaof "$(host_of "$node")" "$port" >/dev/null
    done
    confirm_promotion
  else
    answer_promotion "$reason"
  fi
  return 1
}
can_promote() { :; }

is_ready() {
  read_status 127.0.0.1 || { replies_to_ping PONG && because "the server didn't report its role"; } || return
  load_record
  if [ "$role:$my_state:$link" = slave:ready:down ] && [ -e $master_down_marker ]; then
    explain_wait
    return 0
  fi
  explain_wait || return
  case $role:$link in
    master:*) [ "$my_state" = master ] || [ "$my_state" = stopping ] || because "the master hasn't recorded its role yet" ;;
    *:up) { [ "$my_state" = ready ] && ! is_writing_first_aof; } || because "the replica hasn't saved its master's data yet" ;;
    *) because "the replica hasn't synchronized with a master (master: $upstream, link: $link)" ;;
  esac
}

is_peer_ready() (
  read_status "$1" || exit
  case $role:$link:$(describe_copy "$1" | cut -d ' ' -f 3) in
    master:-:master | master:-:legacy | slave:up:ready) ;;
    slave:up:legacy) [ "$rewrite" = no ] ;;
    *) exit 1 ;;
  esac
)

# replicas_of MASTER [STATE]: prints the hosts that the master's replicas announce.
replicas_of() { query "$1" info replication | sed -n "s/^slave[0-9]*:ip=\([^,]*\),.*state=${2-}.*/\1/p"; }

# Once a replica rejects these commands, its role can't change. A master needs PSYNC to serve its replicas.
prepare_to_stop() {
  query_self acl setuser default -slaveof -replicaof >/dev/null
  is_master 127.0.0.1 || query_self acl setuser default -psync >/dev/null
  ! is_master 127.0.0.1 || query_self acl setuser default +psync >/dev/null
  record_stop
}

# This file has the ID of the process that is handing the role over.
handover_file=/tmp/handover
is_handing_over() { [ -s $handover_file ] && kill -0 "$(cat $handover_file)" 2>/dev/null; }

# Tries the eligible replicas until one has taken over. The caller limits the time.
transfer_role() {
  load_record
  contains 'master stopping' "$my_state" && [ "$my_master" = "$node" ] && [ "$my_kind" != assumed ] || return 0
  echo $$ >$handover_file
  until [ "$(query_self role | head -n 1)" = slave ] || ! is_server_listening; do
    # shellcheck disable=SC2046 # Each word is an argument.
    copies=$(survey $(peers))
    successor=$(choose_successor)
    [ -n "$successor" ] || { expects_successor && sleep 0.2 && continue; } || break
    my_kind=leaving
    read_status 127.0.0.1 && save_record && publish_record && hand_over_to "$successor"
  done
  rm -f $handover_file
  ! is_master 127.0.0.1 || because "$node is still the master, because no replica is eligible"
}
hand_over_to() { fail_over_to "$1"; }

# FAILOVER waits until the replica has caught up, and then swaps the roles of the two servers.
failover_milliseconds=10000
fail_over_to() {
  announced=$(replicas_of 127.0.0.1 online | grep -E "^$1(\.|\$)" | head -n 1)
  pause_writes $handover_pause_milliseconds || return
  request_offset "$1"
  query_self failover to "${announced:-$1}" "$port" timeout $failover_milliseconds >/dev/null
  request_offset "$1"
  await_failover "$1" || return
  resume_writes
  until read_status 127.0.0.1; do is_server_listening || return; done
  if [ "$role" = master ]; then my_kind=confirmed; else assume_master "$1"; fi
  [ "$role:$my_state" != slave:master ] || my_state=ready
  save_record
  publish_record
  [ "$role" != master ]
}

# Makes a replica report its offset to its master, which it otherwise does once per second. The command has no reply.
request_offset() { query "$1" replconf getack '*' >/dev/null & }

# await_failover REPLICA: waits until the outcome is known. A server also aborts a failover if it only missed the replica's reply.
await_failover() {
  while is_failing_over_to "$1"; do is_server_listening || return; done
}
is_failing_over_to() {
  case $(query_self info replication) in
    *role:slave*master_failover_state:no-failover*) return 1 ;;
    *master_failover_state:no-failover*) ;;
    *) return 0 ;;
  esac
  case $(role_of "$1") in
    slave*) return 1 ;;
    master) query_self acl setuser default +replicaof >/dev/null && replicate_from "$1" ;;
  esac
  sleep 0.1
}
