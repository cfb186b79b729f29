# Functions for a Raft node. A restarted node rejoins its group automatically. Only a node without data must be told to join.
info() { query "$1" raft.info; }

# Disable password rotation. A Raft node accepts only one password, and needs its peers' password only to rejoin after losing its data.
rotate_password() { :; }
exchange_passwords() { :; }

# Reads RAFT.INFO and prints a line for each of the other members: ID NAME IS_VOTING CONNECTION_STATE
members_in() {
  sed -n 's/^raft_node[0-9]*:id=\([0-9]*\),state=\([^,]*\),voting=\([a-z]*\),.*client=\([^,]*\):[0-9]*,.*/\1 \4 \3 \2/p' |
    while read -r id host rest; do echo "$id $(name_of "$host") $rest"; done
}

reconcile() {
  own=$(info 127.0.0.1)
  state=$(echo "$own" | field raft_state)
  case $state in
    up) ! is_active_voter "$own" >/dev/null || return 0 ;;
    uninitialized) ;;
    *) return 1 ;;
  esac
  members='' leader='' unreachable=''
  for peer in $(peers); do
    reply=$(info "$peer")
    case $(echo "$reply" | field raft_state) in
      up)
        members="$members $(host_of "$peer"):$port"
        [ "$(echo "$reply" | field raft_role)" != leader ] || leader=$peer
        ;;
      uninitialized) ;;
      *) unreachable=$peer ;;
    esac
  done
  if [ -n "$leader" ] && was_removed "$own" "$(info "$leader")"; then
    mark_as_removed
  elif [ "$state" = up ]; then
    return 1
  elif [ -n "$leader" ]; then
    join "$leader" "$members"
  elif [ -z "$members$unreachable" ] && is_first_node; then
    # Create the group only if all other nodes are uninitialized. An unreachable node might belong to an existing group with data.
    log 'creating the Raft group' && query_self raft.cluster init >/dev/null
  fi
  return 1
}

# was_removed OWN_INFO LEADER_INFO: succeeds if this node has the data of a former member, and the leader of its group doesn't list it.
was_removed() {
  [ "$(echo "$2" | field raft_role)" = leader ] && ! echo "$2" | members_in | grep -q "^[0-9]* $node " || return 1
  case $(echo "$1" | field raft_state) in
    up) [ "$(echo "$1" | field raft_dbid)" = "$(echo "$2" | field raft_dbid)" ] &&
      ! echo "$2" | members_in | grep -q "^$(echo "$1" | field raft_node_id) " ;;
    *) echo "$1" | field raft_problem | grep -q removed ;;
  esac
}

# join LEADER MEMBERS: joins the group. If this node lost its data, first removes its old ID from the group.
join() {
  old_id=$(info "$1" | members_in | awk -v name="$node" '$2 == name { print $1 }')
  if [ -n "$old_id" ]; then
    query "$1" raft.node remove "$old_id" >/dev/null
  else
    # Use a long timeout, because the server copies all data before it replies.
    log "joining the Raft group led by $1" && with_timeout 120 query_self raft.cluster join "$2" >/dev/null
  fi
}

is_ready() { is_active_voter "$(info 127.0.0.1)"; }
is_active_voter() {
  case $1 in
    *raft_is_voting:yes*raft_leader_id:[1-9]*) ;;
    *raft_problem:*) because "$(echo "$1" | field raft_problem)" ;;
    *raft_is_voting:yes*) because 'the node knows no leader; a majority of the group may be unreachable' ;;
    *raft_state:*) because "the node isn't a voter yet (state: $(echo "$1" | field raft_state))" ;;
    *) because "${1:-the server did not reply to RAFT.INFO within $reply_timeout seconds}" ;;
  esac
}

transfer_role() { [ "$(info 127.0.0.1 | field raft_role)" != leader ] || with_timeout 10 query_self raft.transfer_leader >/dev/null; }

# A peer is ready once it has applied every entry that was committed before the check.
is_peer_ready() {
  committed=$(for member in $nodes; do info "$member"; done | field raft_commit_index | sort -n | tail -n 1)
  peer_info=$(info "$1")
  has_new_password "$peer_info" || { is_active_voter "$peer_info" >/dev/null && has_applied "$peer_info" "${committed:-0}"; }
}
has_applied() { [ "$(echo "$1" | field raft_is_repairing)" != yes ] && [ "$(echo "$1" | field raft_last_applied_index)" -ge "$2" ]; }

# A peer that rejects this node's password has been updated, and its server is running. Waiting for more would block a password change.
has_new_password() { [ "${1%% *}" = NOAUTH ]; }

# A Raft group replicates its users, so a node announces its stop with a local setting that has no effect on the group.
stopping_priority=2147483647
announce_stop() { [ "$(query "$1" config set replica-priority $stopping_priority)" = OK ]; }
withdraw_stop() { ! has_line "$(priority_of "$1")" $stopping_priority || query "$1" config set replica-priority 100 >/dev/null; }
is_peer_staying() {
  priority=$(priority_of "$1")
  has_new_password "$priority" || { has_line "$priority" replica-priority && ! has_line "$priority" $stopping_priority; }
}
priority_of() { query "$1" config get replica-priority; }
