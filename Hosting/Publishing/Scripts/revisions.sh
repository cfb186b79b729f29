# Azure Container Apps runs a new revision alongside the old one until the new one's port is open, and both mount the same data directory.
# Azure can start new revisions of all nodes at once, so the old revisions take turns to give way. Azure restarts an old revision when it
# exits, and it then resumes if its successor dies.
revision=${CONTAINER_APP_REVISION-}
revisions=/data/revisions       # The names of all revisions, oldest first.
revision_files=/data/.revisions # For each revision: NAME.sh, NAME.alive (locked while its container runs) and NAME.started.
data_lock=/data/in-use
override_file=/data/give-way    # Created by an operator. Makes the running revision give way without waiting for its peers.

# Default implementations of the hooks that each topology can override. A node announces its stop in its server's memory, as a disabled
# user, so that the announcement disappears when the server exits.
is_peer_ready() { [ "$(query "$1" ping)" = PONG ]; }
announce_stop() { [ "$(query "$1" acl setuser giving-way off)" = OK ]; }
withdraw_stop() { query "$1" acl deluser giving-way >/dev/null; }
is_peer_staying() { peer_users=$(query "$1" acl users) && has_line "$peer_users" default && ! has_line "$peer_users" giving-way; }

has_line() { echo "$1" | grep -qx "$2"; }
is_locked() { ! (flock -n 7) 7>>"$1"; }
latest_revision() { tail -n 1 $revisions 2>/dev/null; }

# Blocks until this revision owns the data directory. The locks are held until the container exits.
lock_data_directory() {
  [ -n "$revision" ] || return 0
  run_saved_script
  exec 8<>"$revision_files/$revision.alive"
  flock -s 8
  grep -qsx "$revision" $revisions || { wait_for_legacy_turn && echo "$revision" >>$revisions; }
  exec 9>>$data_lock
  until ! has_live_successor && flock -n 9; do sleep 1; done
  : >"$revision_files/$revision.started"
  rm -f $override_file
  [ "$(latest_revision)" = "$revision" ] || log "resuming revision $revision, because $(latest_revision) has exited"
}

# The mounted script is a secret, which all revisions share. Without its own copy, an old revision would resume with the new settings.
run_saved_script() {
  saved_script=$revision_files/$revision.sh
  [ "$0" != "$saved_script" ] || return 0
  [ -s "$saved_script" ] || { mkdir -p $revision_files && save_file "$saved_script" <"$0"; } ||
    refuse_to_start "failed to write $saved_script."
  exec sh "$saved_script"
}

# Revisions of version 0.6 and earlier have no files of their own. They exit as soon as a newer revision is listed, so the newer revision
# waits for the node's turn on their behalf. Until its own port opens, the node's name leads to the old server.
is_legacy_revision() { [ ! -e "$revision_files/$1.sh" ]; }
wait_for_legacy_turn() {
  while is_legacy_revision "$(latest_revision)" && is_locked $data_lock && [ ! -e $override_file ] && ! take_turn "$node"; do sleep 1; done
}

# Succeeds if the latest revision is another one, and its container is running. Stores its name in $newer_revision.
has_live_successor() {
  newer_revision=$(latest_revision)
  [ "$newer_revision" != "$revision" ] && { is_legacy_revision "$newer_revision" || is_locked "$revision_files/$newer_revision.alive"; }
}

# Succeeds if this revision must stop now. A successor that has had the data directory and exited doesn't get another turn.
should_give_way() {
  [ -n "$revision" ] && [ "$(latest_revision)" != "$revision" ] || return 1
  if has_live_successor && [ -e $override_file ]; then
    log "giving way to revision $newer_revision, because $override_file exists"
  elif has_live_successor && [ ! -e "$revision_files/$newer_revision.started" ]; then
    take_turn 127.0.0.1 && log "giving way to revision $newer_revision"
  else
    withdraw_stop 127.0.0.1
    return 1
  fi
}

# take_turn OWN_SERVER: succeeds if this node may stop. It announces the stop before the final check, so of two nodes that try at the same
# time, at least one sees the other's announcement. Each node then waits for a different time, so that they don't collide again.
take_turn() {
  can_peers_spare_node || { withdraw_stop "$1"; return 1; }
  announce_stop "$1" || report_wait "this node's server" || { withdraw_stop "$1"; return 1; }
  can_peers_spare_node || { withdraw_stop "$1"; sleep "${node##*-}"; return 1; }
}

# Readiness is checked last, because a peer that has restarted no longer has its announcement.
can_peers_spare_node() {
  for other_node in $(peers); do
    { is_peer_staying "$other_node" && is_peer_ready "$other_node"; } || report_wait "$other_node" || return
  done
}

# Logs what the update is waiting for, unless that's unchanged, and fails.
report_wait() {
  [ "$1" = "${reported_wait-}" ] || log "the new revision is waiting for $1 to be ready. To stop waiting, run 'touch $override_file'."
  reported_wait=$1
  return 1
}
