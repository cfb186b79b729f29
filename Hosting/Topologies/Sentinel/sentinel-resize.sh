# Resizes a group of sentinels. Sentinels never forget a node on their own, and a removed sentinel would still count toward the majority
# that a failover needs.

# Resets this sentinel if it lists a removed node that has stopped. The sentinel then discovers the remaining nodes from the master, so the
# master must be healthy. In the meantime, the quorum prevents it from failing over on its own.
forget_removed_nodes() {
  for host in $(stopped_nodes replicas) $(stopped_nodes sentinels); do
    contains "$servers $sentinels" "$(name_of "$host")" && continue
    [ "$(master_field 127.0.0.1 flags)" = master ] || return 1
    log "forgetting $(name_of "$host")" && query_self sentinel reset "$service" >/dev/null
    return 1
  done
}
stopped_nodes() {
  query_self sentinel "$1" "$service" |
    awk 'NR % 2 { key = $0; next } key == "ip" { host = $0 } key == "flags" && /s_down|disconnected/ { print host }'
}

# Succeeds if every sentinel lists exactly the current members. Waits for removed servers to leave, because a sentinel rediscovers them.
resize() {
  named=$(master_field 127.0.0.1 ip)
  for host in $named $([ -z "$named" ] || query_server "$named" info replication | sed -n 's/^slave[0-9]*:ip=\([^,]*\),.*/\1/p'); do
    ! is_own_server "$host" || contains "$servers" "$(name_of "$host")" || because "waiting for $(name_of "$host") to leave" || return
  done
  for member in $nodes; do
    expect "$member" num-other-sentinels $((sentinel_count - 1)) && expect "$member" quorum "$(quorum)" || return
    known=$(own_replicas "$member" | wc -l)
    [ "$known" -eq $((server_count - 1)) ] ||
      because "waiting for $member to list $((server_count - 1)) replicas (currently $known)" || return
  done
}
own_replicas() {
  for host in $(query "$1" sentinel replicas "$service" | awk 'NR % 2 { key = $0; next } key == "ip"'); do
    ! is_own_server "$host" || echo "$host"
  done
}
expect() {
  actual=$(master_field "$1" "$2")
  [ "$actual" = "$3" ] || because "waiting for $1 to report $2 $3 (currently ${actual:-unknown})"
}

leave_topology() {
  for member in $nodes; do
    [ "$(master_field "$member" flags)" = master ] || because "waiting for $member to monitor a healthy master" || return
  done
}
