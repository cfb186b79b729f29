# Waits for conditions and reports failed checks.

# The default timeout, in seconds. A rolling update of six pods takes about two minutes on a busy two-core machine.
timeout_seconds=${TIMEOUT_SECONDS:-300}

log() { printf '%(%T)T %s\n' -1 "$*" >&2; }

# error MESSAGE: reports a failed check and returns 1, which ends a scenario.
error() {
  log "FAILED: $*"
  return 1
}

# await DESCRIPTION COMMAND...: polls until the command succeeds. After a timeout, prints the output of the last attempt.
await() {
  local started=$SECONDS output
  until output=$("${@:2}" 2>&1); do
    if [ $((SECONDS - started)) -ge "$timeout_seconds" ]; then
      printf '%s\n' "$output" >&2
      error "Timed out after $timeout_seconds s waiting for $1."
      return
    fi
    sleep "${poll_seconds:-2}"
  done
  log "Waited $((SECONDS - started)) s for $1"
}

# prints EXPECTED COMMAND...: succeeds if the command's output equals the expected text.
prints() {
  local actual
  actual=$("${@:2}") || true
  [ "$actual" = "$1" ] || { echo "Expected '$1' from '${*:2}', but got '$actual'." >&2 && return 1; }
}

# on_exit COMMAND...: runs a command when the scenario ends, even if it fails or is interrupted.
on_exit() { printf '%s\n' "${*@Q}" >>"$work/on-exit"; }

# note TEXT: adds a remark to the scenario's row in the results table.
note() { log "$*" && echo "$*" >>"$work/notes"; }
