# 'kubectl scale' resizes the topology in the same way as publishing other counts.

# scale SHAPE DATA_NODES SENTINELS
scale() {
  k scale "statefulset/$topology" --replicas "$2"
  [ "$topology" != sentinel ] || k scale "statefulset/$topology-sentinel" --replicas "$3"
  await_ready
  await_resized
  await_shape "$1"
  await_writes
}

run() {
  local -A default=([master-replica]=3 [sentinel]=3 [cluster]=6 [raft]=3) large=([master-replica]=5 [sentinel]=4 [cluster]=8 [raft]=5)
  deploy
  start_writer
  scale large "${large[$topology]}" 5
  if [ "$topology" = raft ]; then
    # Make a new node the leader, so that clients must resolve its name and the scale-down must move the leadership.
    redis "$(first_primary)" raft.transfer_leader "$(redis raft-5 raft.info | field raft_node_id)"
    await 'raft-5 to become the leader' prints raft-5 primaries
    await_writes
  fi
  scale default "${default[$topology]}" 3

  # Removed nodes must not count toward a quorum, so the topology must still tolerate the loss of one pod.
  restart_primary
  await_healthy
  stop_writer
}
