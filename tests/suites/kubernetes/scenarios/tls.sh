# A topology with TLS rejects plaintext connections and survives a failover.

run() {
  deploy Tls=true
  start_writer
  for address in $(pod_table | cut -d ' ' -f 2); do
    prints PONG cli -h "$address" ping
    if timeout 5 in-cluster redis-cli -h "$address" ping 2>&1 | grep -E 'PONG|NOAUTH'; then error "$address accepts plaintext."; fi
  done
  restart_primary
  await_shape default
  await_healthy
  stop_writer
}
