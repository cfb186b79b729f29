# Draining a primary's machine loses no writes, and the topology is spread over the machines again afterward.

run() {
  local machine
  # Three pods stay spread only if the evicted one waits for a third machine. A cluster pairs its shards across any two machines instead.
  if [ "$topology" = cluster ]; then deploy; else deploy "--Workloads:$topology:MinMachines=3"; fi
  start_writer
  machine=$(machine_of "$(first_primary)")
  on_exit kubectl uncordon "$machine"
  kubectl drain "$machine" --delete-emptydir-data --timeout "${timeout_seconds}s" \
    --pod-selector "app.kubernetes.io/name in (api, $topology, $topology-sentinel)"
  await_writes
  kubectl uncordon "$machine"
  await_ready
  await_shape default
  await 'the topology to be spread over the machines' is_spread
  await_healthy
  stop_writer
}
