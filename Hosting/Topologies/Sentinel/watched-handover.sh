# Hands the master's role over in a Sentinel topology. A sentinel runs its usual failover, except that FAILOVER promotes the replica.
# Unlike the sentinel's own promotion, FAILOVER first pauses writes until the replica has caught up.

# The number of times to poll a sentinel for the next step of its failover, before continuing without it.
max_sentinel_polls=40
sentinel_poll_seconds=0.03

# hand_over_to REPLICA: the sentinel may select another eligible replica. The sentinels are held first, because pausing writes also blocks
# their commands, which makes the master look down.
hand_over_to() {
  hold_sentinels "$handover_down_after"
  leader=$(sentinels_where 'master == self && view == "healthy"' | head -n 1)
  selected=$([ -z "$leader" ] || start_failover "$leader")
  if [ -n "$selected" ] && is_eligible "$selected"; then set -- "$selected" && await_next_poll "$leader" "$1"; else leader=; fi
  fail_over_to "$1" || return
  [ -z "$leader" ] || poll_sentinels has_new_master
  until has_new_master || is_overtaken; do announce "$my_master" && sleep 0.2; done
  notify_clients "$my_master"
  disconnect_clients
}
is_eligible() ( copies=$(survey "$1") && contains "$nodes" "$1" && [ "$(choose_successor)" = "$1" ] )
poll_sentinels() {
  for _ in $(seq $max_sentinel_polls); do "$@" && return; sleep $sentinel_poll_seconds; done
  return 1
}
has_new_master() { reports=$(ask_sentinels) && is_majority "master == \"$my_master\""; }

# Succeeds if the sentinels have started another failover since the handover. The successor must not be announced in that case.
is_overtaken() {
  is_master 127.0.0.1 ||
    [ -n "$(sentinels_where "master != self && view != \"none\" && (master != \"$my_master\" || view == \"changing\")")" ]
}

# Like a sentinel, disconnects the clients of a demoted master, so that they look for the new one.
disconnect_clients() { for type in normal pubsub; do query_self client kill type $type >/dev/null; done; }

# start_failover SENTINEL: prints the replica that the sentinel selected. The sentinel is unmuted only after it has tried to promote it.
start_failover() {
  [ "$(query_sentinel "$1" sentinel set "$service" quorum $muted_quorum rename-command SLAVEOF MUTED)" = OK ] || return
  case $(query_sentinel "$1" sentinel failover "$service") in
    OK) poll_sentinels is_awaiting_promotion "$1" || return ;;
    NOGOODSLAVE*) unmute_sentinel "$1" && return ;;
    *) return ;;
  esac
  unmute_sentinel "$1"
  name_of "$(query_sentinel "$1" sentinel replicas "$service" | sentinel_fields ip flags | awk '$2 ~ /promoted/ { print $1 }')"
}
is_awaiting_promotion() {
  failover_state=$(master_field "$1" failover-state)
  [ -n "$failover_state" ] || exit
  [ "$failover_state" = wait_promotion ]
}

# await_next_poll SENTINEL REPLICA: the sentinel reads the replica's role once per second, and clients can't write until it has. Promoting
# the replica just before then keeps that pause short.
poll_lead_milliseconds=120
await_next_poll() {
  sleep "$(query_sentinel "$1" sentinel replicas "$service" | sentinel_fields ip info-refresh |
    awk -v name="^$2([.]|\$)" -v lead=$poll_lead_milliseconds '
      $1 ~ name { delay = 1000 - lead - $2 } END { printf "%.3f", (delay > 0 ? delay / 1000 : 0) }')"
}

# Keeps the sentinels from promoting a replica while this node is away, unless they already monitor its successor.
leave_notice() {
  contains 'leaving assumed' "$my_kind" || [ "$role" = master ] || return 0
  hold_sentinels $held_down_after
  [ "$role" = master ] || return 0
  pause_writes $exit_pause_milliseconds
  # shellcheck disable=SC2046 # Each word is an argument.
  copies=$(survey $(peers))
  close_other_replicas
  log 'stopping without a successor, so the topology is unavailable until this node is back'
}
