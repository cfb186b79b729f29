# No shard starts with all of its copies on one machine. Placement depends on timing, so the test is repeated.

topologies=(cluster)
starts=10

run() {
  publish
  for start in $(seq $starts); do
    apply
    await_ready
    await_shape default
    log "Start $start: $(placement | paste -sd ,)"
    is_spread
    k delete statefulsets --all --cascade=orphan
    k delete pods --selector "app.kubernetes.io/name=$topology" --grace-period 1 --wait=false
    k delete persistentvolumeclaims --all
  done
  note "all shards were spread in $starts starts"
}
