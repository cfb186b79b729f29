# Assigns slots and replicas. One node, the coordinator, describes the cluster to plan_step and performs the step that it returns. Each
# step starts from what the nodes report, so the work continues after any crash.

# The coordinator is the first node that this node doesn't consider failed.
is_coordinator() {
  for member in $nodes; do
    [ "$member" != "$node" ] || return 0
    query_self cluster nodes | awk -v name="$member" '{ split($2, at, ",") }
      at[2] == name { if ($3 ~ /fail(,|$)/) failed = 1; else live = 1 }
      END { exit live || !failed }' || return 1
  done
}

repair_layout() {
  is_coordinator || return 0
  result=$(change_layout "${masters-}" 0)
  is_repaired=$?
  [ -z "$result" ] || [ "$result" = "${last_result-}" ] || log "$result"
  last_result=$result
  return "$is_repaired"
}

# Prints the input of plan_step. A node knows its own role and slots best, so gossip is used only for nodes that don't respond.
describe_cluster() {
  view=$(query_self cluster nodes | awk '$3 !~ /handshake/')
  for member in $nodes; do echo "$view" | grep -qE "^[^ ]* [^ ,]*,${member}[ ,]" || echo "$member $member down 1 - 0 - -"; done
  echo "$view" | sort -t , -k 2 | while read -r id at flags rest; do
    case $flags in
      *,fail* | *noaddr*) report= ;;
      *) report=$(query "${at%%:*}" cluster nodes </dev/null | grep "^$id [^ ]* myself") ;;
    esac
    {
      echo "${report:-$id $at $flags $rest}"
      [ -z "$report" ] || query "${at%%:*}" info server replication </dev/null
      [ -z "$report" ] || query "${at%%:*}" acl getuser $record_user </dev/null
    } | describe_node
  done
}
describe_node() {
  awk -v members=" $nodes " '
    NR == 1 {
      split($2, at, ","); id = $1; master = $4
      for (i = 9; i <= NF; i++) if ($i !~ /^\[/) slots += split($i, range, "-") == 2 ? range[2] - range[1] + 1 : 1
    }
    /^config_file:\/tmp\/placement\// { split($0, path, "/") }
    /^role:/ { state = $0 == "role:master" ? "up" : "syncing" }
    /^master_link_status:up/ { state = "up" }
    /^~[^,]*,(starting|closed|stopping),/ || /^~[^,]*,ready,/ && master == "-" { if (state) state = "syncing" }
    function known(value) { return value == "" ? "-" : value }
    END {
      is_member = index(members, " " at[2] " ") > 0
      print id, known(at[2]), (state ? state : "down"), is_member, master, slots + 0, known(path[4]), known(path[5])
    }'
}

# change_layout SHARDS CAN_RESHARD: performs one step. Prints what it did or is waiting for, and succeeds if nothing is left to do.
change_layout() {
  [ ! -s $lost_slots ] || because "waiting for $node to reclaim its hash slots" || return
  finish_assignment || return
  layout=$(describe_cluster)
  # shellcheck disable=SC2046 # Each word is an argument.
  set -- $(echo "$layout" | plan_step "$1" "$2")
  action=${1-wait}
  [ $# = 0 ] || shift
  [ "$action" = spread ] || rm -f $spread_file
  case $action in
    complete) return 0 ;;
    wait) echo "$*" ;;
    assign) assign_slots "$@" ;;
    replicate) echo "making $1 a replica of $3: $(query "$1" cluster replicate "$2")" ;;
    spread) spread_masters "$1" ;;
    *) "${action}_step" "$@" ;;
  esac
  return 1
}

# This file exists until all the slots of a new cluster are assigned. It has a line for each master: NAME FIRST_SLOT LAST_SLOT.
assignment_file=/data/slot-assignment-v1

# Assigns the slots of a new cluster, unless a node already knows of any.
assign_slots() {
  for member in $nodes; do [ "$(slots_assigned "$member")" = 0 ] || because 'waiting for the nodes to meet' || return; done
  first=0 number=0
  for member; do
    number=$((number + 1))
    next=$((16384 * number / $#))
    echo "$member $first $((next - 1))"
    first=$next
  done | save_file $assignment_file
  finish_assignment
}

# Assigns the saved slots that have no owner yet, and succeeds if there are none.
finish_assignment() {
  [ -s $assignment_file ] || return 0
  views=$(all_views) pending=''
  while read -r member ranges; do
    ranges=$(echo "$views" | unowned_slots "$ranges")
    [ -z "$ranges" ] || { pending="$pending $member" && assign_ranges "$member" "$ranges" </dev/null; }
  done <$assignment_file
  [ -z "$pending" ] || because "assigning the hash slots to$pending" || return
  rm $assignment_file
}

# assign_ranges NODE RANGES: assigns slots to a node, or to another master if the node has since been removed or made a replica.
assign_ranges() {
  if contains "$nodes" "$1"; then owner=$1; else owner=$node; fi
  owner=$(query "$owner" cluster nodes | awk -v name="$owner" '
    $3 ~ /master/ && $3 !~ /,fail|noaddr/ { split($2, at, ":"); address[$1] = $3 ~ /myself/ ? name : at[1] }
    $3 ~ /myself/ { master = $4 == "-" ? $1 : $4 }
    END { print address[master] }')
  # shellcheck disable=SC2086 # Each number is an argument.
  [ -z "$owner" ] || query "$owner" cluster addslotsrange $2 >/dev/null
}

# Waits before it fails over, because the replica may be a former master that has just handed over its role and is about to exit.
spread_file=/tmp/spread
spread_delay=20
spread_masters() {
  { read -r candidate since <$spread_file; } 2>/dev/null
  if [ "${candidate-}" != "$1" ]; then
    echo "$1 $(date +%s)" >$spread_file
  elif [ $(($(date +%s) - since)) -ge $spread_delay ]; then
    rm $spread_file
    query "$1" cluster failover >/dev/null
  fi
  echo "promoting $1, because too many masters share a machine or zone"
}
