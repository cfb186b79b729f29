# Publishing other counts grows and shrinks the topology. Growing it a second time reuses the volumes of the removed nodes.

resize() {
  local started=$SECONDS
  deploy "${@:2}"
  await_resized
  await_shape "$1"
  note "$1 in $((SECONDS - started)) s"
  await_writes
}

# shellcheck disable=SC2046 # Each word of large_counts is an argument.
run() {
  deploy
  start_writer
  resize large $(large_counts)
  resize default
  resize large $(large_counts)
  await_healthy
  stop_writer
}
