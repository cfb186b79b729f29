# A sentinel. Its file is what it knows of the others, and stays; settings are written anew at each start.
configuration=/data/sentinel.conf
write_settings() {
  known=$(grep -sE '^sentinel (myid|current-epoch|monitor|config-epoch|leader-epoch|known-sentinel)' "$configuration")
  # An identity that comes of the name: one that lost its file must not be one more for the others, which would count both for a majority.
  : "${known:=sentinel myid $(printf %s "$node" | sha1sum | cut -c 1-40)}"
  (umask 077 && { settings && echo "$known" && known_replicas; } >"$configuration")
}

# All servers but the master. A sentinel's own record of them is not taken over: one that was started before their names led anywhere has
# noted the master among its own replicas, and no sentinel starts with that.
known_replicas() {
  watched=$(echo "$known" | awk '$2 == "monitor" { print $4 }')
  [ -z "$watched" ] || for one in $servers; do [ "$one" = "$watched" ] || echo "sentinel known-replica $service $one $server_port"; done
}

is_told=
settle() {
  if [ -z "$(me sentinel get-master-addr-by-name "$service")" ]; then
    master=$(find_master)
    [ -n "$master" ] && say "watches $master" && me sentinel monitor "$service" "$master" "$server_port" "$quorum" >/dev/null || return 1
  fi
  [ -n "$is_told" ] || [ "$(tell_settings)" = OK ] && is_told=yes
}

# shellcheck disable=SC2086 # Each word is an argument.
tell_settings() {
  if [ -z "$password" ]; then
    me sentinel set "$service" $watch_settings
  else
    printf %s "$REDIS_PASSWORD" | me -x sentinel set "$service" $watch_settings auth-pass
  fi
}

# The master that the other sentinels name; else the server that leads and has all replicas: a sentinel learns of replicas from their
# master, and only now and then.
find_master() {
  for other in $(others); do ask "$other" sentinel get-master-addr-by-name "$service" | head -n 1; done |
    grep . | head -n 1 | grep . && return
  for one in $servers; do
    (port=$server_port && ask "$one" info replication) |
      grep -qx "connected_slaves:$(($(echo "$servers" | wc -w) - 1))" && echo "$one" && return
  done
}

is_ready() { me sentinel ckquorum "$service" | grep -q '^OK'; }
