# Starts, maintains and stops the server.

# Default implementations of the hooks that each topology can override.
write_files() { :; }       # Writes the files that the configuration refers to.
wait_to_start() { :; }     # Blocks until the server can start.
saved_settings() { :; }    # Prints the settings that the node saved before it restarted.
save_state() { :; }        # Saves the state that the node needs after a restart.
observe() { :; }           # Prints a summary of the node's state. A change triggers reconciliation.
reconcile() { :; }         # Performs one reconciliation step, and fails if more steps may be needed.
guard() { :; }             # Runs in the background, in addition to the reconciliation loop.
prepare_to_stop() { :; }   # Keeps the node from being promoted, and records its role.
transfer_role() { :; }     # Transfers this node's role to another node before shutdown.
leave_notice() { :; }      # Prevents an automatic failover if no other node has taken over.
record_clean_shutdown() { :; }
promote() { because 'this node has no role that can be promoted'; }
is_ready() { replies_to_ping PONG; } # Prints the reason if it fails.

# Default implementations of the hooks that shape.sh overrides if the topology can be resized.
load_shape() { :; }
wait_until_member() { :; }
wait_for_removal() { :; }
maintain_once() { reconcile; }

replies_to_ping() {
  reply=$(query_self ping)
  contains "$1" "${reply%% *}" || because "${reply:-the server did not reply to PING within $reply_timeout seconds}"
}

start() {
  write_files
  wait_until_member
  lock_data_directory
  set_aside_removed_data
  rotate_password
  start_node
  is_stopping=
  trap stop TERM INT
  trap stop_server USR1
  # A signal interrupts 'wait' without stopping the server, so keep waiting until the server exits.
  while is_server_running; do
    wait "$server_pid"
    status=$?
  done
  stop_loops
  save_state
  if [ -n "$is_stopping" ] && has_exited_cleanly; then record_clean_shutdown; fi
  if is_removed && [ -z "$is_stopping" ]; then exec sh "$0"; fi
  exit "${status-1}"
}

start_node() {
  wait_to_start
  start_server
  maintain &
  loop_pid=$!
  guard &
  guard_pid=$!
}

start_server() {
  saved=$(saved_settings)
  mkdir -p "${configuration%/*}"
  (umask 077 && { server_settings && default_user_settings && echo "$saved"; } >"$configuration")
  # shellcheck disable=SC2086 # Each word is an argument.
  $server "$configuration" $arguments &
  server_pid=$!
}
server_settings() { settings; }
is_server_running() { kill -0 "$server_pid" 2>/dev/null; }
stop_loops() { kill "$loop_pid" "$guard_pid" 2>/dev/null; }

# If a signal interrupted the last 'wait', the server's exit code hasn't been read yet.
has_exited_cleanly() {
  [ "${status-129}" -le 128 ] || { wait "$server_pid"; status=$?; }
  [ "$status" = 0 ]
}

# Reconciles the topology every second while there is work to do, and otherwise every 10 seconds or when the node's state changes. A
# topology can ask for its first retries to be quicker.
idle_interval=10
max_quick_retries=0
maintain() {
  retries=0
  until is_removed; do
    observed=$(observe)
    if maintain_once; then retries=0; else retries=$((retries + 1)); fi
    save_state
    exchange_passwords
    if [ $retries = 0 ]; then idle $idle_interval; elif [ $retries -le $max_quick_retries ]; then sleep 0.2; else idle 1; fi
    ! should_give_way || kill -TERM $$
  done
  kill -USR1 $$
}
idle() {
  idle_seconds=$1 idle_shape=${shape-}
  while [ "$idle_seconds" -gt 0 ] && ! is_removed; do
    sleep 1
    idle_seconds=$((idle_seconds - 1))
    save_state
    load_shape
    [ "$idle_shape" = "${shape-}" ] && [ "$observed" = "$(observe)" ] || return 0
  done
}

# Handles SIGTERM: allows 15 seconds for a graceful failover, and then stops the server.
stop() {
  trap : TERM INT USR1
  is_stopping=yes
  wait_for_removal
  stop_loops
  is_removed || leave
  stop_server
}

# The node's role can change until it has prepared to stop, and again in the failover.
leave() {
  prepare_to_stop
  timeout 15 sh "$0" leave
  prepare_to_stop
  leave_notice
}

# Keeps sending SIGTERM, because redis-server won't exit while it writes its first AOF after a synchronization. Kills the server after
# 45 seconds, because a pod's grace period is too long to wait for.
stop_server() {
  kill -TERM "$server_pid" 2>/dev/null
  (
    for _ in 1 2 3 4 5 6 7 8 9; do sleep 5 && kill -TERM "$server_pid" || exit; done
    kill -KILL "$server_pid"
  ) 2>/dev/null &
}

# A node is marked as removed only after the topology has stopped depending on it. If the node is added again, it starts empty. Its old
# files stay in /data/removed until the next time that happens.
removed_marker=/data/is-removed
is_removed() { [ -e $removed_marker ]; }
mark_as_removed() { log 'removed from the topology' && rm -rf /data/removed && : >$removed_marker; }
set_aside_removed_data() {
  is_removed || return 0
  mkdir -p /data/removed
  for file in /data/*; do
    case $file in
      /data/removed | /data/lost+found | /data/shape | "$removed_marker" | "$hash_file" | "$revisions" | /data/in-use) ;;
      *) mv "$file" /data/removed/ || refuse_to_start "failed to move $file to /data/removed." ;;
    esac
  done
  rm $removed_marker
  log 'starting empty, because this node was removed earlier; its old files are in /data/removed'
}

run() {
  case ${1-start} in
    start) start ;;
    ready) is_ready ;;
    alive) replies_to_ping 'PONG LOADING MASTERDOWN BUSY' ;;
    leave) load_shape && transfer_role ;;
    promote) promote ;;
    resized) is_resized "${2-}" ;;
    *) because "unknown command: $1" ;;
  esac
}
