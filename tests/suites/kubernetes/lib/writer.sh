# Runs a RedisLib client that writes about 50 times per second during a scenario. The client runs outside the nodes, so that it survives a
# drain or a machine failure, but it has the API pod's environment variables and resolves names like a pod in the namespace.

# The number of acknowledged writes that shows that the topology is accepting writes. This takes about one second.
writes_for_progress=50

# Saves the API's connection settings for the writer. A client in another namespace appends the topology's namespace to each host name.
save_client_environment() {
  k exec deployment/api -- env -0 | grep -zE "^(ConnectionStrings__|$(variable_prefix)_)" >"$work/client.env" || return
  [ -z "${CLIENT_NAMESPACE-}" ] || sed -i -zE "s/($topology(-sentinel)?-([0-9]+|primary)):/\1.$namespace.svc:/g" "$work/client.env"
}

# exec_as_client COMMAND...: replaces the current shell with a command that resolves names like a pod in CLIENT_NAMESPACE, which defaults
# to the topology's namespace.
exec_as_client() {
  local variables=() resolver=$work/resolv-${CLIENT_NAMESPACE:-$namespace}.conf
  [ ! -e "$work/client.env" ] || mapfile -d '' variables <"$work/client.env"
  [ -e "$resolver" ] || printf '%s\nsearch %s.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n' \
    "$(cat "$CLUSTER_STATE/resolv.conf")" "${CLIENT_NAMESPACE:-$namespace}" >"$resolver"
  exec in-cluster unshare --mount sh -c 'mount --bind "$0" /etc/resolv.conf && exec env "$@"' "$resolver" "${variables[@]}" "$@"
}
as_client() (exec_as_client "$@")

writer_program=${WRITER:-$kubernetes_tests/Writer/bin/Release/net11.0/Writer}

start_writer() {
  save_client_environment || return
  touch "$work/ledger"
  exec_as_client "$writer_program" write "$topology" "$work/ledger" </dev/null >>"$work/writer.log" 2>&1 &
  echo $! >"$work/writer.pid"
  await_writes
}

acknowledged_writes() { grep -c '^[^ ]* ok ' "$work/ledger" || true; }
has_written() { [ "$(acknowledged_writes)" -ge "$1" ] || { tail -n 3 "$work/ledger" "$work/writer.log" && return 1; }; }

# Waits until more writes have been acknowledged.
await_writes() { poll_seconds=0.5 await 'writes to succeed' has_written $(($(acknowledged_writes) + writes_for_progress)); }

has_exited() { ! grep -qsv ') Z ' "/proc/$1/stat"; }

kill_writer() {
  local pid
  [ -e "$work/writer.pid" ] || return 0
  pid=$(cat "$work/writer.pid") && rm "$work/writer.pid"
  kill "$pid" 2>/dev/null || true
  poll_seconds=0.2 await 'the writer to exit' has_exited "$pid"
}

# Reads every key back, and prints "acknowledged=N failed=N lost=N duplicated=N pause=SECONDS".
verify_writes() {
  save_client_environment && await 'the writes to be read back' read_back && cat "$work/writes"
}
read_back() { as_client "$writer_program" verify "$topology" "$work/ledger" >"$work/writes"; }

# stop_writer [may-lose]: waits for more writes, stops the writer and verifies the writes. Fails if a write was duplicated or lost. Pass
# may-lose after a fault in which asynchronous replication is allowed to lose the latest writes.
stop_writer() {
  await_writes && kill_writer && verify_writes || return
  grep -q ' duplicated=0 ' "$work/writes" || { error 'Writes were duplicated.'; return; }
  [ "${1-}" = may-lose ] || grep -q ' lost=0 ' "$work/writes" || error 'Acknowledged writes were lost.'
}

# fill MEGABYTES: writes large values, and prints how much was accepted and the first error.
fill() { save_client_environment && as_client "$writer_program" fill "$topology" "$1"; }

# Deletes the large values. This is repeated until none remain, because redis-cli can time out on a busy machine.
delete_fill() { await 'the large values to be deleted' try_delete_fill; }
try_delete_fill() {
  local pod
  for pod in $(primaries); do redis "$pod" keys 'fill:*' | sed -n 's/^fill:/DEL &/p' | redis "$pod" >/dev/null; done
  for pod in $(pods); do ! redis "$pod" keys 'fill:*' | grep -q '^fill:' || return; done
}
