# Functions that both the sentinels and their servers use to read and configure a sentinel.
quorum() { echo $(($(count "$sentinels") / 2 + 1)); }

# A held sentinel never considers the master down. A handover holds it only for a while, in case the master crashes. A muted sentinel can't
# change a server's role, and never reaches its quorum.
held_down_after=2000000000
handover_down_after=$((down_after + 20000))
muted_quorum=1000

# sentinel_fields NAME...: reads a reply to SENTINEL MASTER, REPLICAS or SENTINELS, and prints these fields for each instance.
sentinel_fields() {
  awk -v names="$*" '
    function print_instance(  i, size, name, line) {
      size = split(names, name, " ")
      for (i = 1; i <= size; i++) line = line (i > 1 ? " " : "") (value[name[i]] == "" ? "-" : value[name[i]])
      if (value["ip"] != "") print line
      split("", value)
    }
    NR % 2 { key = $0; if (key == "name") print_instance(); next }
    { value[key] = $0 }
    END { print_instance() }'
}

# master_field SENTINEL NAME...: prints fields of the sentinel's master, or nothing if it doesn't reply or has no master.
master_field() { query_sentinel "$1" sentinel master "$service" | { shift && sentinel_fields "$@"; }; }

# start_monitoring SENTINEL HOST
start_monitoring() {
  query_sentinel "$1" sentinel monitor "$service" "$2" "$server_port" "$(quorum)" >/dev/null
  configure_monitor "$1"
}
configure_monitor() {
  set -- "$1" sentinel set "$service" down-after-milliseconds "$down_after" failover-timeout "$failover_timeout"
  [ -n "$password" ] || { query_sentinel "$@"; return; }
  monitor_host=$1 && shift
  printf %s "$REDIS_PASSWORD" | query_sentinel "$monitor_host" -x "$@" auth-pass
}

# Succeeds if a server rejects the command with which sentinels change its role.
is_closed_to_sentinels() { query_server "$1" acl getuser default | grep -qE -- '-slaveof( |$)'; }
