# Decides how to bring a cluster closer to its shape. plan_step has no side effects. It reads one line for each node:
#   ID NAME STATE IS_MEMBER MASTER_ID SLOTS MACHINE ZONE
# STATE is up, syncing or down, IS_MEMBER is 0 for a node that is being removed, and '-' stands for no master or an unknown placement.
# It prints the next step:
#   assign NAME...                   divide the hash slots of a new cluster among these nodes
#   replicate NAME MASTER_ID MASTER  make a node a replica
#   detach NAME                      turn a replica into an empty master, for a new shard
#   grow ID... | shrink ID...        move hash slots so that exactly these masters share them
#   promote NAME | spread NAME       fail over to a replica, because its master is being removed or shares a machine with other masters
#   forget ID...                     remove nodes from the cluster
#   wait REASON | complete
# The arguments are the number of shards, and whether existing hash slots may be moved (1 or 0).
plan_step() {
  awk -v wanted="$1" -v can_reshard="$2" "$plan_placement$plan_shards$plan_replicas"'
    { id[NR] = $1; name[NR] = $2; state[NR] = $3; member[NR] = $4; master_id[NR] = $5; slots[NR] = $6; machine[NR] = $7; zone[NR] = $8 }
    { index_of[$1] = NR }
    function step(text) { print text; exit }
    END {
      for (n = 1; n <= NR; n++) {
        parent[n] = master_id[n] == "-" ? n : index_of[master_id[n]] + 0
        if (slots[n]) owners++
        if (slots[n] && state[n] == "down") is_lost[name[lost = n]]
        if (member[n] && state[n] != "up") unsettled = n
        if (member[n] && state[n] == "down") absent = n
      }
      if (!owners && absent) step("wait waiting for " name[absent] " to start")
      if (!can_reshard && owners) wanted = owners
      choose_shards()
      if (!owners) step(shards == wanted ? "assign" list(name) : "wait waiting for enough nodes to form " wanted " shards")
      attach_free_node()
      if (absent) protect_lone_masters()
      if (lost && name[lost] == "-")
        step("wait waiting for node " id[lost] " to respond. If it is gone, use CLUSTER FORGET and CLUSTER ADDSLOTSRANGE to replace it.")
      if (lost && !member[lost])
        step("wait " name[lost] " stopped before its hash slots were moved. Unless a replica takes over, restore the previous size.")
      if (lost || unsettled) step("wait waiting for " name[lost ? lost : unsettled] (lost || absent ? " to respond" : " to synchronize"))
      if (shards < wanted) detach_replica()
      if (owners > wanted) step("shrink" list(id))
      balance_replicas()
      if (owners < wanted) { forget_removed(0); step("grow" list(id)) }
      if (can_reshard) replace_removed_masters()
      separate_copies()
      if (can_reshard) forget_removed(1)
      spread_masters()
      step("complete")
    }'
}

# A shard is identified by the index of its master. Only nodes that remain in the topology count as its copies.
plan_placement='
  function copies(s,  n, total) { for (n = 1; n <= NR; n++) total += member[n] && parent[n] == s; return total + 0 }
  function is_confined(s, place,  n, only) {
    for (n = 1; n <= NR; n++) if (member[n] && parent[n] == s) {
      if (place[n] == "-" || only != "" && place[n] != only) return 0
      only = place[n]
    }
    return copies(s) > 1
  }
  # Rates the whole layout. A shard on a single machine is worse than any number of shards in a single zone.
  function risk(  s, total) { for (s in is_shard) total += NR * is_confined(s, machine) + is_confined(s, zone); return total + 0 }
  function risk_after_move(n, s,  old, result) { old = parent[n]; parent[n] = s; result = risk(); parent[n] = old; return result }
  function masters_at(place, value,  s, total) { for (s in is_shard) total += value != "-" && place[s] == value; return total + 0 }
'

plan_shards='
  function list(values,  s, text) { for (s = 1; s <= NR; s++) if (s in is_shard) text = text " " values[s]; return text }
  # Ranks a master as a shard to keep. Masters with slots come first, and among them, those that need no failover. A master that was
  # partly drained ranks lower, so that an interrupted resize continues with the same masters.
  function rank(n) {
    if (slots[n]) return 1000000 * (1 + member[n] + (copies(n) > 0)) + slots[n]
    if (!member[n] || state[n] == "down") return 0
    return 10000 + 1000 * (copies(n) > 1) - 20 * masters_at(machine, machine[n]) - masters_at(zone, zone[n])
  }
  function choose_shards(  n, best) {
    for (shards = 0; shards < wanted; shards++) {
      best = 0
      for (n = 1; n <= NR; n++) if (parent[n] == n && !(n in is_shard) && rank(n) > (best ? rank(best) : 0)) best = n
      if (!best) return
      is_shard[best]
    }
  }
  function detach_replica(  n, best) {
    for (n = 1; n <= NR; n++) if (member[n] && parent[n] != n && (!best || copies(parent[n]) >= copies(parent[best]))) best = n
    step(best ? "detach " name[best] : "wait there are too few nodes for " wanted " shards")
  }
  function replace_removed_masters(  n) {
    for (n = 1; n <= NR; n++) if (member[n] && parent[n] in is_shard && !member[parent[n]]) step("promote " name[n])
  }
  function forget_removed(includes_copies,  n, ids) {
    for (n = 1; n <= NR; n++) if (!member[n] && !slots[n] && (includes_copies || !slots[parent[n]])) ids = ids " " id[n]
    if (ids) step("forget" ids)
  }
  # A failover needs the votes of a majority of the masters, so a majority has to survive the loss of any one machine or zone.
  function spread_masters() { spread_over(machine); spread_over(zone) }
  function spread_over(place,  n, s, crowd) {
    for (n = 1; n <= NR; n++) if (member[n] && (s = parent[n]) != n && s in is_shard && place[n] != "-") {
      crowd = masters_at(place, place[s])
      if (crowd * 2 < shards || masters_at(place, place[n]) + 1 >= crowd) continue
      if (masters_at(machine, machine[n]) < masters_at(machine, machine[s])) step("spread " name[n])
    }
  }
'

plan_replicas='
  function replicate(n, s) { step("replicate " name[n] " " id[s] " " name[s]) }
  # A node that has lost its data is not free while its old ID owns slots, because it may have to reclaim them. An owner whose name is
  # unknown could be the old ID of any node.
  function may_reclaim(n) { return name[n] in is_lost || "-" in is_lost }
  function is_free(n) { return member[n] && state[n] != "down" && !(parent[n] in is_shard) && !slots[parent[n]] && !may_reclaim(n) }
  function is_movable(n) { return member[n] && parent[n] != n && parent[n] in is_shard }
  function unpaired_on(value,  n, total) {
    for (n = 1; n <= NR; n++) total += machine[n] == value && (is_free(n) || n in is_shard && copies(n) < 2)
    return total + 0
  }
  # Attaches a node to a shard with the fewest copies. Crowded machines go first, so that their nodes are not left with only each other.
  function attach_free_node(  n, s, cost, least, best, target) {
    for (n = 1; n <= NR; n++) if (is_free(n)) for (s = 1; s <= NR; s++) if (s in is_shard && state[s] != "down") {
      cost = (copies(s) * NR * NR + risk_after_move(n, s)) * 2 * NR - unpaired_on(machine[n]) - unpaired_on(machine[s])
      if (!best || cost < least) { least = cost; best = n; target = s }
    }
    if (best && (shards == wanted || !can_reshard)) replicate(best, target)
  }
  function balance_replicas(  n, s, cost, least, best, target) {
    for (n = 1; n <= NR; n++) if (is_movable(n)) for (s = 1; s <= NR; s++) if (s in is_shard && copies(parent[n]) > copies(s) + 1) {
      cost = copies(s) * NR * NR + risk_after_move(n, s)
      if (!best || cost < least) { least = cost; best = n; target = s }
    }
    if (best) replicate(best, target)
  }
  function replicas_in(s, wanted_state,  n, total) {
    for (n = 1; n <= NR; n++) total += n != s && member[n] && parent[n] == s && state[n] == wanted_state
    return total + 0
  }
  # Moves a replica to a master whose own replicas are down, if the shard that it leaves keeps a synchronized one.
  function protect_lone_masters(  n, s, best) {
    for (s = 1; s <= NR; s++) if (s in is_shard && slots[s] && state[s] == "up" && !replicas_in(s, "up") && !replicas_in(s, "syncing")) {
      for (n = 1; n <= NR; n++) if (is_movable(n) && state[n] == "up" && state[parent[n]] == "up" && replicas_in(parent[n], "up") > 1)
        if (!best || machine[best] == machine[s]) best = n
      if (best) replicate(best, s)
    }
  }
  # Starts to exchange two replicas if that lowers the risk. After the first has synchronized, balance_replicas moves the second.
  function separate_copies(  now, n, other, home, after) {
    now = risk()
    for (n = 1; n <= NR; n++) if (is_movable(n) && (is_confined(parent[n], machine) || is_confined(parent[n], zone)))
      for (other = 1; other <= NR; other++) if (is_movable(other) && parent[other] != parent[n]) {
        home = parent[n]; parent[n] = parent[other]
        after = copies(parent[n]) > copies(home) + 1 ? risk_after_move(other, home) : now
        parent[n] = home
        if (after < now) replicate(n, parent[other])
      }
  }
'
