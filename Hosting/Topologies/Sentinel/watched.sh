# Functions for a server that is monitored by sentinels. The sentinels replace a failed master, but only with an eligible replica.
reconcile() { follow_master && remove_short_name; }

# A sentinel that still lists this server under its short name would treat it as two replicas, and during a failover would make it
# replicate from itself. A reset makes the sentinel discover the replicas again.
remove_short_name() {
  [ -n "$domain" ] || return 0
  for host in $sentinels; do
    if query_sentinel "$host" sentinel replicas "$service" | grep -qx "$node:$server_port" && ! is_failing_over; then
      log "resetting $host, which knows this node by its short name" && query_sentinel "$host" sentinel reset "$service" >/dev/null
    fi
  done
}

# Prints SENTINEL MASTER CONFIG_EPOCH VIEW RESTRICTION for each sentinel that replies, with the highest epoch first. VIEW is none (it has no
# master yet), changing, down, doubtful (the master has been a replica for long) or healthy. RESTRICTION is held, muted or '-'.
ask_sentinels() { { for host in $sentinels; do describe_sentinel "$host" & done && wait; } | sort -k 3,3nr; }
describe_sentinel() {
  reply=$(query_sentinel "$1" sentinel master "$service")
  case $reply in 'ERR No such master'*) echo "$1 - 0 none -" && return ;; esac
  # shellcheck disable=SC2046 # Each word is an argument.
  set -- "$1" $(echo "$reply" | sentinel_fields ip config-epoch flags role-reported role-reported-time down-after-milliseconds quorum)
  [ $# -gt 1 ] || return 0
  case $4 in
    *failover_in_progress*) view=changing ;;
    master) if [ "$5" = master ] || [ "$6" -lt $info_milliseconds ]; then view=healthy; else view=doubtful; fi ;;
    *) view=down ;;
  esac
  case $7:$8 in
    "$held_down_after":* | "$handover_down_after":*) restriction=held ;;
    *:"$muted_quorum") restriction=muted ;;
    *) restriction=- ;;
  esac
  echo "$1 $(name_of "$2") $3 $view $restriction"
}

# A sentinel reads its master's role at this interval. It considers the master down if it has been a replica for two intervals.
info_milliseconds=10000

# sentinels_where CONDITION: prints the sentinels in $reports that match an awk condition.
sentinels_where() {
  echo "$reports" | awk -v self="$node" "NF { master = \$2; epoch = \$3; view = \$4; restriction = \$5; if ($1) print \$1 }"
}
is_majority() { [ "$(count "$(sentinels_where "$1" | xargs)")" -ge "$(quorum)" ]; }
reported_epoch() { echo "$reports" | awk 'NR == 1 { print $3 + 0 }'; }
is_failing_over() { ask_sentinels | grep -q ' changing '; }
can_promote() { reports=$(ask_sentinels) && is_majority 1 || because 'waiting for a majority of the sentinels to respond'; }

# Prints the master that the sentinels report for the highest configuration epoch. The sentinel that leads a failover reports the new epoch
# with the old master until it has reconfigured the replicas, so another sentinel's report for the same epoch takes precedence.
reported_master() {
  echo "$reports" | awk '
    NR == 1 { master = $2; epoch = $3 }
    $3 == epoch && $4 != "changing" && $4 != "none" { master = $2; exit }
    END { print master }'
}

# Sentinels don't select a replica with priority 0. They may have cached its priority, so it also rejects their SLAVEOF command.
default_user_rules=-slaveof
saved_settings() { record_settings && echo 'replica-priority 0'; }
refuse_promotion() { close_to_sentinels 127.0.0.1; }
close_to_sentinels() {
  query "$1" config set replica-priority 0 >/dev/null
  [ "$(query "$1" acl setuser default -slaveof)" = OK ]
}
open_to_sentinels() {
  query_self config set replica-priority "$(setting '(replica|slave)-priority' 100)" >/dev/null
  query_self acl setuser default +slaveof >/dev/null
}

# Opens a replica once no sentinel is about to replace its master. The master may begin to stop at any time, so that's checked last.
allow_promotion() {
  stop_waiting
  is_closed_to_sentinels 127.0.0.1 || return 0
  reports=$(ask_sentinels)
  is_majority 1 || return
  is_majority "view == \"none\" || master == \"$my_master\" && view == \"healthy\" && restriction != \"held\"" &&
    [ -z "$(sentinels_where "master == \"$my_master\" && view == \"changing\"")" ] ||
    wait_because "waiting for the sentinels to report $my_master as a healthy master" || return
  open_to_sentinels
  contains 'master legacy' "$(describe_copy "$my_master" | cut -d ' ' -f 3)" || { refuse_promotion; return 1; }
}

# A replica of version 0.6 or earlier wouldn't open itself again, so the sentinels must be idle instead.
close_other_replicas() {
  for replica in $(copies_where 'name != self && role == "slave" && state != "legacy"'); do close_to_sentinels "$replica" || return; done
  [ -z "${missing-}" ] || hold_sentinels $held_down_after
  [ -z "$(copies_where 'state == "legacy"')" ] || ! is_failing_over
}

# hold_sentinels MILLISECONDS: keeps the sentinels that monitor this node from replacing it.
hold_sentinels() {
  reports=$(ask_sentinels)
  (
    for host in $(sentinels_where 'master == self'); do query_sentinel "$host" sentinel set "$service" down-after-milliseconds "$1" & done
    wait
  ) >/dev/null
}

# Succeeds if this node was the last master, and no sentinel has replaced it. It then doesn't have to hear from every replica.
is_last_master_confirmed() {
  [ "$chosen:$my_master:$my_copy" = "$node:$node:whole" ] && [ "$my_kind" != leaving ] || return
  reports=$(ask_sentinels)
  [ "$(sentinels_where 'master == self && (view == "healthy" || view == "doubtful")' | wc -l)" -eq "$(count "$sentinels")" ]
}

# During a failover, the sentinels still name the old master after they have promoted its replica.
must_yield_to() {
  reports=$(ask_sentinels)
  is_majority "master == \"$1\"" && [ "$(reported_master)" = "$1" ] && [ -z "$(sentinels_where 'view == "changing"')" ]
}
monitored_master() { reports=$(ask_sentinels) && reported_master | grep -vx -- -; }

# A sentinel that promoted this node announces it within a second, so give it the time to do that.
announcement_delay=3

# notify_clients MASTER: tells StackExchange.Redis to check the servers' roles. Unless a sentinel has promoted the master, clients stay
# connected to it, and can take a minute to notice its new role.
notify_clients() { query "$1" publish __Booksleeve_MasterChanged '*' >/dev/null; }

# How long a new master repeats the notification. A client ignores it while the client is reconnecting to another server.
notification_seconds=10
repeat_notification() { for _ in $(seq $notification_seconds); do notify_clients 127.0.0.1; sleep 1; done; }

# Decides whether a node that finds itself promoted may claim an epoch. The sentinels may have given up on it and promoted another node.
accept_promotion() {
  predecessor=$my_master announce_at=$(($(date +%s) + announcement_delay)) must_notify=yes
  is_promotion_current && predecessor_epoch=$(reported_epoch) && return
  named=$(reported_master)
  if must_yield_to "$named" && is_master "$named"; then
    log "stepping down, because the sentinels monitor $named" && replicate_from "$named"
  fi
  wait_because "waiting for the sentinels to confirm that $node is the master"
}
is_promotion_current() {
  reports=$(ask_sentinels)
  [ "$(reported_master)" != "$node" ] || return 0
  is_majority "view == \"none\" || master == \"$my_master\"" || return
  copies=$(survey_members)
  ! has_rival
}
has_rival() { [ -n "$(copies_where "name != self && (role == \"master\" || epoch > $my_epoch && master != self)")" ]; }
record_unclaimed_role() {
  checked_at=$(date +%s)
  if is_promotion_current; then claim_epoch 0; else assume_master "$node"; fi
}

# Tells the sentinels before this node promotes itself. If they kept naming an earlier master, that node could resume on their word.
prepare_promotion() {
  reports=$(ask_sentinels) announce_at=0 must_notify=yes
  predecessor=$(reported_master) predecessor_epoch=$(reported_epoch)
  [ -z "$(sentinels_where 'view != "none" && master != self')" ] || { announce "$node" && reports=$(ask_sentinels); }
  [ -z "$(copies_where 'name != self && master == name')$missing" ] || is_majority 'view == "none" || master == self' ||
    wait_because 'waiting for a majority of the sentinels to respond'
}

# Makes the sentinels monitor this master, and lifts the restrictions that an earlier master left on them.
confirm_leadership() {
  reports=$(ask_sentinels)
  ! is_majority 'master == self' || predecessor=
  named=$(echo "$reports" | awk -v self="$node" 'NF && $2 != self && $2 != "-" { print $2; exit }')
  if [ -n "$named" ]; then
    [ "$(date +%s)" -ge "${announce_at:-0}" ] && is_superseded "$named" && announce "$node"
    return 1
  fi
  ! is_closed_to_sentinels 127.0.0.1 || open_to_sentinels
  ! is_handing_over || return 0
  if [ -n "${must_notify-}" ]; then
    must_notify=
    repeat_notification &
  fi
  for host in $(sentinels_where 'master == self && view == "healthy" && restriction != "-"'); do release_sentinel "$host"; done
  [ -z "$(sentinels_where 'restriction != "-"')" ]
}

# Succeeds if a node isn't a master, or is the master that this node replaced and doesn't respond. The survey must be newer than $reports.
# It then shows any earlier failover, and a later one has an epoch that makes the sentinels ignore this node's announcement.
is_superseded() {
  copies=$(survey_members)
  is_master 127.0.0.1 && ! has_rival || return
  [ -z "$(missing_from_survey "$1")" ] || is_predecessor "$1"
}

# The sentinels may have promoted the predecessor again, in a later epoch.
is_predecessor() { [ "$1" = "${predecessor-}" ] && [ -z "$(sentinels_where "master == \"$1\" && epoch > $predecessor_epoch")" ]; }

release_sentinel() {
  query_sentinel "$1" sentinel set "$service" down-after-milliseconds "$down_after" >/dev/null
  unmute_sentinel "$1"
}
unmute_sentinel() { query_sentinel "$1" sentinel set "$service" rename-command SLAVEOF SLAVEOF quorum "$(quorum)" >/dev/null; }

# announce MASTER: makes the sentinels in $reports switch to a master, with a higher configuration epoch than any of them has.
announce() {
  log "announcing $1 to the sentinels"
  config_epoch=$(($(reported_epoch) + 1))
  (for host in $(sentinels_where 'view != "none"'); do announce_to "$host" "$(host_of "$1")" & done && wait) >/dev/null
}

# A sentinel accepts a new configuration only from a peer, in a hello message. Without peers, it's configured again instead.
announce_to() {
  sender=$(query_sentinel "$1" sentinel sentinels "$service" | sentinel_fields ip port runid | head -n 1 | tr ' ' ,)
  if [ -n "$sender" ]; then
    query_sentinel "$1" publish __sentinel__:hello "$sender,$config_epoch,$service,$2,$server_port,$config_epoch"
  elif [ "$(master_field "$1" num-other-sentinels)" = 0 ]; then
    query_sentinel "$1" sentinel remove "$service" && start_monitoring "$1" "$2"
  fi
}
