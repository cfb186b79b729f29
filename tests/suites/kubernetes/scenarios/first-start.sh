# The topology forms by itself in a restricted namespace, spreads over the machines and accepts writes.

run() {
  local started=$SECONDS
  deploy
  note "ready after $((SECONDS - started)) s"
  start_writer
  await_shape default
  is_spread
  await_healthy
  prints 0 restarts
  stop_writer
}
