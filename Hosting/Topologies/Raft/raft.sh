# Functions for a Raft node. A restarted node rejoins its group automatically. Only a node without data must be told to join.
info() { query "$1" raft.info; }

# Disable password rotation. A Raft node accepts only one password, and needs its peers' password only to rejoin after losing its data.
rotate_password() { :; }

reconcile() {
  case $(info 127.0.0.1 | field raft_state) in
    up) return 0 ;;
    uninitialized) ;;
    *) return 1 ;;
  esac
  members='' leader='' unreachable=''
  for peer in $(peers); do
    reply=$(info "$peer")
    case $(echo "$reply" | field raft_state) in
      up)
        members="$members $peer:$port"
        [ "$(echo "$reply" | field raft_role)" != leader ] || leader=$peer
        ;;
      uninitialized) ;;
      *) unreachable=$peer ;;
    esac
  done
  if [ -n "$leader" ]; then
    join "$leader" "$members"
  elif [ -z "$members$unreachable" ] && [ "$node" = "${nodes%% *}" ]; then
    # Create the group only if all other nodes are uninitialized. An unreachable node might belong to an existing group with data.
    log 'creating the Raft group' && query_self raft.cluster init >/dev/null
  fi
  return 1
}

# join LEADER MEMBERS: joins the group. If this node lost its data, first removes its old ID from the group.
join() {
  old_id=$(info "$1" | sed -n "s/^raft_node[0-9]*:id=\([0-9]*\),.*client=$node:$port,.*/\1/p")
  if [ -n "$old_id" ]; then
    query "$1" raft.node remove "$old_id" >/dev/null
  else
    # Use a long timeout, because the server copies all data before it replies.
    log "joining the Raft group led by $1" && (reply_timeout=120 && query_self raft.cluster join "$2") >/dev/null
  fi
}

is_ready() {
  reply=$(info 127.0.0.1)
  [ "$(echo "$reply" | field raft_is_voting)" = yes ] && [ "$(echo "$reply" | field raft_leader_id)" -gt 0 ]
}

transfer_role() { [ "$(info 127.0.0.1 | field raft_role)" != leader ] || (reply_timeout=10 && query_self raft.transfer_leader) >/dev/null; }
