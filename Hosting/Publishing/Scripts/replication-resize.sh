# Resizes a master and its replicas. New nodes find the master on their own. Replicas that are being removed leave first, so that a master
# that is being removed can fail over only to a node that remains.
current_primary() {
  # shellcheck disable=SC2046 # Each word is an argument.
  set -- $(role_of 127.0.0.1)
  case ${1-}:${3-} in
    master:) confirm_primary "$node" ;;
    slave:connected) confirm_primary "$(name_of "$2")" ;;
  esac
}
confirm_primary() { ! is_master "$1" || echo "$1"; }

# Prints the master if every remaining node is either that master or in sync with it. Otherwise, prints the reason and fails.
common_master() {
  common=
  for member in $nodes; do
    # shellcheck disable=SC2046 # Each word is an argument.
    set -- $(role_of "$member")
    case ${1-}:${3-} in
      master:) followed=$member && has_state "$member" master 'record its role' || return ;;
      slave:connected) followed=$(name_of "$2") && has_state "$member" ready 'save its copy' || return ;;
      slave:*) explain_unsynchronized "$member" "$(name_of "$2")" || return ;;
      *) because "waiting for $member to respond" || return ;;
    esac
    [ "${common:=$followed}" = "$followed" ] || because "waiting for the nodes to agree on a master ($common or $followed)" || return
  done
  is_master "$common" || because "waiting for the nodes to find the new master" || return
  echo "$common"
}

# has_state NODE STATE ACTION: succeeds if the node's record has this state.
has_state() { contains "$2 legacy" "$(describe_copy "$1" | cut -d ' ' -f 3)" || because "waiting for $1 to $3"; }
explain_unsynchronized() {
  if contains "$nodes 127.0.0.1" "$2" || [ -n "$(query "$2" ping)" ]; then because "waiting for $1 to synchronize"; else
    because "the master, $2, stopped before it could fail over. Restore the previous size, or accept the loss of its latest writes and" \
      "run 'sh $0 promote' on a replica."
  fi
}

# has_only_members MASTER: succeeds if no replica of MASTER is being removed.
has_only_members() {
  for replica in $(replicas_of "$1"); do
    ! is_own_server "$replica" || contains "$nodes" "$(name_of "$replica")" ||
      because "waiting for $(name_of "$replica") to leave" || return
  done
}

has_enough_replicas() {
  required=$(settings | awk '$1 == "min-replicas-to-write" { value = $2 } END { print value + 0 }')
  [ "$server_count" -gt "$required" ] ||
    because "min-replicas-to-write is $required, so a topology of size $server_count would reject all writes. Restore the previous size."
}

resize() {
  has_enough_replicas || return
  master=$(common_master) || because "$master" || return
  contains "$nodes" "$master" || because "waiting for $master to fail over" || return
  has_only_members "$master"
}

leave_topology() {
  has_enough_replicas || return
  master=$(common_master) || because "$master" || return
  if [ "$master" = "$node" ]; then
    has_only_members 127.0.0.1 && hand_over && because 'failing over to a node that remains'
  else
    case $(role_of 127.0.0.1) in
      slave*) ;;
      master) because "both $master and $node are masters. Run 'sh $0 promote' on the one whose data you want to keep." ;;
      *) because "waiting for $node to respond" ;;
    esac
  fi
}

# A master that restarts while it's being removed resumes its role. The remaining nodes wait for it, because it may have the latest writes.
keep_serving() {
  refresh_record || return
  copies=$(survey $nodes)
  if [ "$role" = master ] || contains "$my_master $(newest_master)" "$node"; then follow_master >&2; fi
}
hand_over() { timeout 15 sh "$0" leave >&2 || because 'waiting for a replica to take over'; }
