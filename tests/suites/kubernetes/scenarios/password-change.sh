# A new password reaches the nodes and the apps through a rolling update, and neither password is stored on a data volume.

run() {
  local old
  deploy
  start_writer
  old=$(password)
  set_secret "$(variable_prefix)_PASSWORD" "$(openssl rand -hex 16)"
  apply

  # Redis nodes accept both passwords, so the writer keeps the old one for the whole update. A Raft node accepts only one, so the writer
  # switches when the API does.
  if [ "$topology" = raft ]; then k rollout status deployment/api --timeout "${timeout_seconds}s"; else await_ready; await_writes; fi
  kill_writer
  start_writer
  await_ready
  await_shape default
  await_healthy
  stop_writer
  for pod in $(pods) $(pods "$topology-sentinel"); do
    prints none k exec "$pod" --container redis -- sh -c 'grep -rlsF -e "$0" -e "$1" /data || echo none' "$old" "$(password)"
  done
}
