#!/bin/sh
# Runs the node agent. Usage: sh FILE [start|ready|alive|leave|promote|resized [SHAPE]]
# The agent's files are in the comments at the end of this file, which can continue in FILE.1, FILE.2 and so on.
# If this file was saved with CRLF line endings, line_end contains a CR, and the script reruns itself with the CRs removed.
line_end=
[ -z "$line_end" ] || exec sh -c "$(grep -v '^#' "$0" | tr -d '\r')" "$0" "$@" # This comment absorbs the CR on this line.

directory=/tmp/node-agent
runtime=/node-runtime/run
missing_runtime="the .NET runtime isn't in ${runtime%/*} yet. Check that the runtime container (in Docker Compose, the service \
0-node-runtime) has started, that its image can be pulled, and that this container mounts its volume."

# The number of checks, five per second, after which a missing runtime is reported.
quiet_checks=50

fail() { echo "${NODE-node}: $*" && exit 1; }

print_script() {
  cat "$0" || return
  part=1
  while [ -e "$0.$part" ]; do
    cat "$0.$part" || return
    part=$((part + 1))
  done
}
extract() { sed -n "s/^#$1 //p" script.sh; }

# Replaces each file instead of overwriting it, because a health check may be using it.
unpack() (
  mkdir -p $directory/new && print_script | tr -d '\r' >$directory/new/script.sh && cd $directory/new &&
    extract settings >settings.json &&
    extract runtime >NodeAgent.runtimeconfig.json &&
    extract agent | base64 -d | gzip -d >NodeAgent.dll &&
    mv -f ./* ..
)

wait_for_runtime() {
  checks=0
  until [ -x $runtime ]; do
    [ $((checks += 1)) != $quiet_checks ] || echo "${NODE-node}: $missing_runtime"
    sleep 0.2
  done
}

# Keeps the shell as the container's first process, because the kernel doesn't let a health check kill that process.
run_agent() {
  trap 'exit 0' TERM INT
  rm -f $directory/ready $directory/alive
  unpack || fail "cannot start: failed to unpack the agent. Check that /tmp is writable, that the image has base64, gzip and sed," \
    "and that $0 is complete."
  wait_for_runtime
  $runtime $directory/NodeAgent.dll $directory "$@" &
  agent=$!
  trap 'is_interrupted=yes; kill -TERM $agent 2>/dev/null' TERM INT
  while :; do
    is_interrupted=
    wait $agent
    status=$?
    [ -n "$is_interrupted" ] && [ $status -gt 128 ] || exit $status
  done
}

run_command() {
  [ -e $directory/settings.json ] || fail "the agent hasn't started. See the container's log."
  [ -x $runtime ] || fail "$missing_runtime"
  exec $runtime $directory/NodeAgent.dll $directory "$@"
}

# The agent keeps a time in the near future in the file for as long as the check passes.
has_passed() { read -r deadline <"$directory/$1"; [ "$(date +%s)" -le "${deadline:-0}" ]; } 2>/dev/null

# All revisions of a container app share the mounted script, so a revision that restarts uses the copy that it saved.
run_saved_script() {
  saved=/data/.revisions/${CONTAINER_APP_REVISION-}.sh
  [ -z "${CONTAINER_APP_REVISION-}" ] || [ "$0" = "$saved" ] || [ ! -s "$saved" ] || exec sh "$saved"
}

case ${1-start} in
  start) run_saved_script; run_agent "$@" ;;
  kubernetes) run_agent "$@" ;;
  ready | alive) has_passed "$1" || run_command "$@" ;;
  *) run_command "$@" ;;
esac
exit
