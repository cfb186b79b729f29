# Functions that start and stop a temporary Docker engine for the container tests. Source this file after prerequisites.sh.

engine_pid=
engine_directory=

install_container_engine() {
  [ "$(id -u)" -eq 0 ] || fail 'Starting a Docker engine requires root.'
  install dockerd docker.io
  install iptables iptables
  install ip iproute2
}

start_container_engine() { has_container_engine || start_private_engine; }

start_private_engine() {
  install_container_engine
  engine_directory=$(mktemp -d /tmp/container-engine-XXXXXX)
  # Use a private socket, so that other processes on this machine don't start using the temporary engine.
  export DOCKER_HOST="unix://$engine_directory/socket"
  local storage
  # overlay2 requires file system support. Fall back to vfs, which is slower but works everywhere.
  for storage in overlay2 vfs; do
    dockerd --data-root "$engine_directory/data" --exec-root "$engine_directory/exec" --pidfile "$engine_directory/pid" \
      --host "$DOCKER_HOST" --ip 127.0.0.1 --storage-driver "$storage" >"$engine_directory/log" 2>&1 &
    engine_pid=$!
    wait_for_engine && return
    kill "$engine_pid" 2>/dev/null
    wait "$engine_pid" 2>/dev/null
    engine_pid=
  done
  tail -n 5 "$engine_directory/log" >&2
  echo 'The Docker engine failed to start. See the end of its log above.' >&2
  rm -rf "$engine_directory"
  return 1
}

# Waits up to 30 seconds for the engine to respond. It normally starts in 2 to 5 seconds.
wait_for_engine() {
  local deadline=$((SECONDS + 30))
  while [ $SECONDS -lt $deadline ]; do
    docker version >/dev/null 2>&1 && return 0
    kill -0 "$engine_pid" 2>/dev/null || return 1
    sleep 0.5
  done
  return 1
}

stop_container_engine() {
  [ -n "$engine_pid" ] || return 0
  kill "$engine_pid" 2>/dev/null
  wait "$engine_pid" 2>/dev/null
  rm -rf "$engine_directory"
}
