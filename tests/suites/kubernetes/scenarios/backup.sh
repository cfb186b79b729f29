# A Raft group backs up to a shared volume, and the published script restores it to the time before a FLUSHALL.

topologies=(raft)

restore() { sh "$files/$topology-restore.sh" --namespace "$namespace" "$@" >&2; }
on_leader() { redis "$(first_primary)" "$@"; }

run() {
  local timestamp started
  deploy Backup=volume Configuration:databases=32
  start_writer
  prints OK on_leader -n 20 set outside-the-default-databases yes
  kill_writer
  timestamp=$(on_leader raft.backup)
  prints OK on_leader flushall
  prints OK on_leader set later yes

  # A time that the backup doesn't cover, or a declined confirmation, changes nothing.
  ! restore --until 2020-01-01T00:00:00Z --yes || error 'A restore to a time before the backup succeeded.'
  ! restore --until "$timestamp" <<<n || error 'A declined restore succeeded.'
  prints yes on_leader get later

  started=$SECONDS
  restore --until "$timestamp" --yes
  note "The restore took $((SECONDS - started)) s."
  prints voters=3 shape
  prints 0 on_leader exists later
  prints yes on_leader -n 20 get outside-the-default-databases
  verify_writes | grep ' lost=0 duplicated=0 ' || error 'The restored data differs from the acknowledged writes.'
}
