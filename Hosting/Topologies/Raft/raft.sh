# Functions for a Raft node. A restarted node rejoins its group automatically. Only a node without data must be told to join.
info() { ask "$1" raft.info; }

# Disable password rotation. A Raft node accepts only one password, and needs its peers' password only to rejoin after losing its data.
keep_password() { :; }

settle() {
  case $(info 127.0.0.1 | field raft_state) in
    up) return 0 ;;
    uninitialized) ;;
    *) return 1 ;;
  esac
  members='' leader='' silent=''
  for other in $(others); do
    told=$(info "$other")
    case $(echo "$told" | field raft_state) in
      up)
        members="$members $other:$port"
        [ "$(echo "$told" | field raft_role)" != leader ] || leader=$other
        ;;
      uninitialized) ;;
      *) silent=$other ;;
    esac
  done
  if [ -n "$leader" ]; then
    join "$leader" "$members"
  elif [ -z "$members$silent" ] && [ "$node" = "${nodes%% *}" ]; then
    # Create the group only if all other nodes are uninitialized. An unreachable node might belong to an existing group with data.
    say 'creating the Raft group' && me raft.cluster init >/dev/null
  fi
  return 1
}

# join LEADER MEMBERS: joins the group. If this node lost its data, first removes its old ID from the group.
join() {
  former=$(info "$1" | sed -n "s/^raft_node[0-9]*:id=\([0-9]*\),.*client=$node:$port,.*/\1/p")
  if [ -n "$former" ]; then
    ask "$1" raft.node remove "$former" >/dev/null
  else
    # Use a long timeout, because the server copies all data before it replies.
    say "joining the Raft group led by $1" && (answer_seconds=120 && me raft.cluster join "$2") >/dev/null
  fi
}

is_ready() {
  told=$(info 127.0.0.1)
  [ "$(echo "$told" | field raft_is_voting)" = yes ] && [ "$(echo "$told" | field raft_leader_id)" -gt 0 ]
}

hand_over() { [ "$(info 127.0.0.1 | field raft_role)" != leader ] || (answer_seconds=10 && me raft.transfer_leader) >/dev/null; }
