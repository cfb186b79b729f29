# A changed setting reaches every node through a rolling update.

maxmemory_of() { redis "$1" config get maxmemory | tail -n 1; }

run() {
  deploy
  start_writer
  deploy Configuration:maxmemory=100000000
  for pod in $(pods); do prints 100000000 maxmemory_of "$pod"; done
  await_shape default
  await_healthy
  stop_writer
}
