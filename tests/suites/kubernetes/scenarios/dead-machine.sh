# A primary's machine loses power. Writes resume while the machine is down, and its nodes rejoin when it boots again.

run() {
  local machine survivor
  deploy
  start_writer
  await_shape default
  machine=$(machine_of "$(first_primary)")
  survivor=$(pod_table | awk -v machine="$machine" '$3 != machine { print $1; exit }')
  on_exit cluster start-node "${machine#node-}"
  cluster stop-node "${machine#node-}"
  if [ "$topology" = master-replica ]; then
    # This topology has no automatic failover.
    await 'the promotion' k exec "$survivor" --container redis -- sh "/topology/$topology.sh" promote
    note "promoted with the 'promote' command"
  fi
  await_writes
  cluster start-node "${machine#node-}"
  await_shape default
  await_ready
  await_healthy
  if [ "$topology" = raft ]; then stop_writer; else stop_writer may-lose; fi
}
