# A server that sentinels watch: they name the master.
ask_sentinel() { (port=$sentinel_port && ask "$@"); }

# The master that the sentinels name, and "changing" while one of them fails over. Not all hear of a change at once: the latest one counts.
named_master() {
  for one in $sentinels; do
    ask_sentinel "$one" sentinel master "$service" | awk '
      NR % 2 { key = $0; next } { value[key] = $0 }
      END { if (value["ip"]) print value["config-epoch"], value["flags"] ~ /failover_in_progress/ ? "changing" : value["ip"] }'
  done | sort -rn | awk 'NR == 1 { name = $2 } $2 == "changing" { name = $2 } END { print name }'
}

# Has the sentinels promote a replica. Asked again while some of them have not heard of it, they would promote another one, without the
# latest writes: ten seconds have to pass, and one of them that is at it already is enough.
fail_over() {
  [ $(($(date +%s) - $(cat "$asked_at" 2>/dev/null || echo 0))) -ge 10 ] || return 0
  for one in $sentinels; do
    case $(ask_sentinel "$one" sentinel failover "$service") in
      OK | INPROG*) date +%s >"$asked_at" && return ;;
    esac
  done
  return 1
}
asked_at=/tmp/failover

# Whether more than half of the sentinels answer. The others can have promoted no replica since: a master that is back before them must not
# lead again.
are_sentinels_heard() {
  for one in $sentinels; do ask_sentinel "$one" ping; done |
    awk -v all="$(echo "$sentinels" | wc -w)" '/PONG/ { heard++ } END { exit heard * 2 <= all }'
}

# The sentinels name the master. A master whose data is gone has them promote a replica; when they know no master, or no replica is left,
# all nodes are as new.
choose_master() {
  are_sentinels_heard || return 0
  master=$(named_master)
  [ -n "$master" ] || master=$(find_master)
  if [ "$master" = "$node" ] && [ "$1" != "$node" ]; then
    fail_over && return
    master=
  fi
  echo "${master:-$(heir)}"
}

# FAILOVER would surprise the sentinels. They promote a replica once the master takes no more writes and all replicas have what it took. It
# takes none until it ends: it is a master for some seconds more.
hand_over() {
  is_master 127.0.0.1 && me info replication | grep -q state=online || return 0
  until [ "$(me config set min-replicas-to-write 1000)" = OK ] && replicas_have_all; do sleep 0.1; done
  while new=$(named_master); do
    case $new in
      "$node") fail_over ;;
      '' | changing) ;;
      *) break ;;
    esac
    sleep 0.2
  done
  believe "$new"
}
replicas_have_all() {
  me info replication | awk -F '[:,=]' '
    /^master_repl_offset/ { all = $2 }
    /state=online/ { for (i = 2; i < NF; i++) if ($i == "offset") offset[$1] = $(i + 1) }
    END { if (all == "") exit 1; for (one in offset) if (offset[one] != all) exit 1 }'
}
