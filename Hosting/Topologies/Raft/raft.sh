# A member of a Raft group, which is one again by itself when it comes back. Only a server without data needs a command to join.
info() { ask "$1" raft.info; }

# A member takes one password. Members need none for each other unless one has lost its data.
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
    # A group is founded once, when no node is a member of one: a silent node may be, and have its data.
    say 'founds the group' && me raft.cluster init >/dev/null
  fi
  return 1
}

# join LEADER MEMBERS: becomes another member in place of the one that this node was before it lost its data.
join() {
  former=$(info "$1" | sed -n "s/^raft_node[0-9]*:id=\([0-9]*\),.*client=$node:$port,.*/\1/p")
  if [ -n "$former" ]; then
    ask "$1" raft.node remove "$former" >/dev/null
  else
    # The server copies all data before it answers.
    say "joins the group of $1" && (answer_seconds=120 && me raft.cluster join "$2") >/dev/null
  fi
}

is_ready() {
  told=$(info 127.0.0.1)
  [ "$(echo "$told" | field raft_is_voting)" = yes ] && [ "$(echo "$told" | field raft_leader_id)" -gt 0 ]
}

hand_over() { [ "$(info 127.0.0.1 | field raft_role)" != leader ] || (answer_seconds=10 && me raft.transfer_leader) >/dev/null; }
