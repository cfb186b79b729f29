# Prometheus scrapes every node, the dashboard's queries return data, and each alert fires only when its fault is injected.

# signal STOP|CONT POD: freezes or resumes the server in a pod.
signal() {
  k exec "$2" --container redis -- sh -c \
    'kill -$0 $(grep -lxE "redis-server|redis-sentinel|RaftNode" /proc/[0-9]*/comm 2>/dev/null | cut -d / -f 3)' "$1"
}

replica_of() {
  if [ "$topology" = cluster ]; then
    local id
    id=$(redis "$1" cluster myid)
    for pod in $(pods); do if redis "$pod" cluster nodes | grep -q "myself,slave[^ ]* $id"; then echo "$pod" && return; fi; done
  else
    pods | grep -vx "$1" | sed -n 1p
  fi
}

check_dashboard() {
  local unused='Replication lag (Raft),Backup lag (Raft)'
  [ "$topology" != raft ] || unused='Replication lag (Redis)'
  await 'the dashboard to have data' prints "$unused" empty_panels
}

check_memory() {
  fill 400
  await_alert RedisMemoryHigh
  delete_fill
  await_no_alerts
}

check_backup() {
  k exec raft-1 --container redis -- chmod a-rwx /backup/raft
  await_alert RedisBackupLag
  k exec raft-1 --container redis -- chmod ug+rwx /backup/raft
  await_no_alerts
}

# Freezes one node after another, until the topology has no primary and can't elect one.
check_failures() {
  local primary frozen=()
  freeze() { frozen+=("$1") && signal STOP "$1"; }
  primary=$(first_primary)
  freeze "$(replica_of "$primary")"
  await_alert RedisReplicationLag
  case $topology in
    sentinel) freeze "$topology-sentinel-1" ;;
    # The master would otherwise wait a minute before it disconnects the frozen replica.
    cluster) redis "$primary" client kill type replica ;;
  esac
  await_alert RedisNodeDown
  [ "$topology" = master-replica ] || await_alert RedisQuorumAtRisk
  if is_firing RedisNoPrimary; then error 'RedisNoPrimary fired while the primary was running.'; fi
  [ "$topology" != sentinel ] || freeze "$(pods | grep -vx -e "$primary" -e "${frozen[0]}")"
  freeze "$primary"
  await_alert RedisNoPrimary
  for pod in "${frozen[@]}"; do signal CONT "$pod"; done
  await_no_alerts
}

run() {
  if [ "$topology" = raft ]; then
    deploy Configuration:maxmemory=64mb Backup=volume Configuration:raft.backup-interval=1s
  else
    deploy Configuration:maxmemory=64mb Monitoring=true Tls=true
  fi
  start_prometheus
  start_writer
  await 'every node to be scraped' prints "$( (pods && pods "$topology-sentinel") | wc -l)" count_series 'up == 1 unless redis_up == 0'
  check_dashboard
  await_no_alerts
  [ "$topology" != raft ] || check_backup
  check_memory
  check_failures
  if [ "$topology" = raft ]; then stop_writer; else stop_writer may-lose; fi
}
