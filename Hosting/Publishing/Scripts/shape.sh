# Resizes a running topology. The script contains no counts. It reads them from a shape file with the format:
#   SERVERS SENTINELS REPLICAS_PER_SHARD
# On Kubernetes, the pod's agent writes the file. In Docker Compose, the first server writes it to a volume that all nodes share. A node
# whose number exceeds the size of its group keeps serving until the topology no longer depends on it.
agent=${AGENT_DIRECTORY-}
shape_file=${agent:-/var/tmp}/shape
saved_shape_file=/data/shape
progress_file=/tmp/resize-progress
shape=

# Default implementations of the hooks that each topology can override. The first two print the reason if they fail.
resize() { :; }           # Runs on the first node. Performs one step toward the shape, and succeeds if the topology has that shape.
leave_topology() { :; }   # Runs on a node outside the shape. Performs one step, and succeeds if the node can be removed.
keep_serving() { :; }     # Runs on a node outside the shape, in place of reconciliation.
current_primary() { :; }  # Prints the name of the primary, if the topology has one and this node knows it.

load_shape() {
  if [ -s "$shape_file" ]; then set -- "$shape_file"; else set -- $saved_shape_file; fi
  [ -s "$1" ] && read -r server_count sentinel_count replicas_per_shard <"$1" || return 1
  [ "$shape" != "$server_count $sentinel_count $replicas_per_shard" ] || return 0
  shape="$server_count $sentinel_count $replicas_per_shard"
  servers=$(numbered "$server_group" "$server_count")
  sentinels=$(numbered "$server_group-sentinel" "$sentinel_count")
  if [ "${node%-*}" = "$server_group" ]; then nodes=$servers; else nodes=$sentinels; fi
}
numbered() { awk -v group="$1" -v size="$2" 'BEGIN { for (i = 1; i <= size; i++) printf "%s%s-%d", (i > 1 ? " " : ""), group, i }'; }
is_member() { contains "$nodes" "$node"; }

# Succeeds if a host is, or has been, one of the topology's servers, as opposed to a replica that someone attached from outside.
is_own_server() { name_of "$1" | grep -qx "$server_group-[0-9]*"; }

# Saves the shape for a later start while the Kubernetes API is unreachable.
save_shape() { [ "$(cat $saved_shape_file 2>/dev/null)" = "$shape" ] || echo "$shape" | save_file $saved_shape_file; }

# Waits until the node belongs to the topology, or has belonged to it and still has to hand over its data.
shape_timeout=10
wait_until_member() {
  [ -z "$agent" ] || { rm -f "$agent/heartbeat" "$agent/primary" && trap 'echo 0 | save_file "$agent/heartbeat"' EXIT; }
  [ -z "${NODE_SHAPE-}" ] || echo "$NODE_SHAPE" | save_file "$shape_file"
  rm -f $progress_file
  wait_for_file "$shape_file" $shape_timeout
  can_start || log "waiting to be added to the topology${agent:+; if this persists, see the log of the agent container}"
  until can_start; do sleep 1; done
  ! is_member || save_shape
}
can_start() { load_shape && { is_member || { [ -e $saved_shape_file ] && ! is_removed; }; }; }
wait_for_file() { while [ ! -e "$1" ] && [ "$2" -gt 0 ]; do sleep 1 && set -- "$1" $(($2 - 1)); done; }

maintain_once() {
  load_shape
  if is_member; then
    save_shape
    reconcile
    reconciled=$?
    report_primary && { ! is_first_node || track resize; } && return $reconciled
  else
    keep_serving
    report_primary
    track leave_topology && mark_as_removed
    return 1
  fi
}

# track HOOK: runs a resize hook, records its result for is_resized, and logs the reason for a failure once.
track() {
  progress=$("$1")
  result=$?
  [ $result != 0 ] || progress=complete
  [ "$progress" = "${last_progress-complete}" ] || log "resize: $progress"
  last_progress=$progress
  save_progress "$progress"
  return $result
}
save_progress() { printf '%s\n%s\n' "$shape" "$1" | save_file $progress_file; }

# Reports a step before it starts, because it takes long.
announce_step() { log "resize: $1" >&2 && save_progress "$1"; }

# is_resized [SHAPE]: succeeds if the topology has the specified shape, or by default the shape that this node knows.
is_resized() {
  load_shape
  is_first_node || because "only ${nodes%% *} tracks the progress of a resize" || return
  [ "$(head -n 1 $progress_file 2>/dev/null)" = "${1:-$shape}" ] || because "$node hasn't started to apply the new size" || return
  progress=$(sed 1d $progress_file)
  echo "$progress"
  [ "$progress" = complete ]
}

# Tells the agent which pod the primary Service should select. Fails if a master isn't confirmed yet, so that the check repeats soon.
report_primary() {
  [ -n "$agent" ] || return 0
  primary=$(current_primary)
  echo "$primary" | save_file "$agent/primary"
  [ -n "$primary" ] || [ "$(role_of 127.0.0.1)" != master ]
}

# Delays shutdown while this node is being removed. Kubernetes terminates a pod as soon as its StatefulSet shrinks, and doesn't restart its
# containers afterward, so this function also restarts a server that crashes. Docker kills a container after a short time regardless.
removal_timeout=15
wait_for_removal() {
  if [ -z "$agent" ]; then
    load_shape && { is_member || wait_for_file $removed_marker $removal_timeout; }
    return
  fi
  # The agent keeps running while it sees a heartbeat. It confirms that the shape is current, because SIGTERM may be the result of a change.
  while date +%s | save_file "$agent/heartbeat"; do sleep 5; done &
  heartbeat_pid=$!
  trap 'kill $heartbeat_pid; echo 0 | save_file "$agent/heartbeat"' EXIT
  wait_for_file "$agent/terminating" $shape_timeout
  while load_shape && ! is_member && ! is_removed && [ ! -e "$agent/stopped" ]; do
    is_server_running || { log 'restarting the server to finish removing it'; stop_loops; start_node; }
    sleep 1
  done
  echo | save_file "$agent/primary"
}
