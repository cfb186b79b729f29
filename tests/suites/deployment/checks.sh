# Starts a topology's machines, writes to them and verifies the writes. Source this file after world.sh, with $topology set.

# The recovery timeout, in seconds. It allows for a busy machine.
patience=90
declare -A script_of
servers=() machines=()

# use_shape 'SERVERS SENTINELS REPLICAS_PER_SHARD': sets the counts that the first server announces, and lists the machines.
use_shape() {
  local server_count sentinel_count number
  shape=$1 servers=() machines=()
  read -r server_count sentinel_count _ <<<"$shape"
  for number in $(seq "$server_count"); do servers+=("$topology-$number") && script_of[$topology-$number]=$topology.sh; done
  machines=("${servers[@]}")
  for number in $(seq "$sentinel_count"); do
    machines+=("$topology-sentinel-$number") && script_of[$topology-sentinel-$number]=$topology-sentinel.sh
  done
}
published_shape() { sed -n "/^  $topology-1:/,/NODE_SHAPE/s/.*NODE_SHAPE: \"\(.*\)\"/\1/p" "$published/../docker-compose.yaml"; }

end() {
  printf '%s: %s\n' "$topology" "$*" >&2
  # Include the machines that a resize has removed.
  for machine in $(printf '%s\n' "${!script_of[@]}" | grep -vF . | sort); do
    printf -- '-- %s: %s\n' "$machine" "$(ask "$machine" role | head -n 5 | tr '\n' ' ')"
    grep "^$machine: " "$world/$machine/log" | tail -n 5
  done >&2
  exit 1
}
ask() { timeout 3 "${cli[@]}" -c -h "$@" 2>/dev/null; }
milliseconds() { date +%s%3N; }
start() { start_machine "$1" "${script_of[$1]}"; }
is_ready() { on "$1" "${script_of[$1]}" ready >/dev/null 2>&1; }
master() { for one in "${servers[@]}"; do if [ "$(ask "$one" role | head -n 1)" = master ]; then echo "$one" && return; fi; done; }

# eventually WHAT COMMAND...: waits until the command succeeds.
eventually() {
  local deadline=$((SECONDS + patience)) output
  until output=$("${@:2}"); do
    [ $SECONDS -lt $deadline ] || end "$1 did not happen within $patience s: $output"
    sleep 0.5
  done
  echo "$output" >"$world/output"
}

# await EVENT MACHINE...: waits until all the machines are ready, and stores the elapsed milliseconds in $took.
await() {
  local what=$1 began deadline=$((SECONDS + patience)) machine
  shift
  began=$(milliseconds)
  for machine; do
    until is_ready "$machine"; do
      [ $SECONDS -lt $deadline ] || end "$what: $machine is not ready after $patience s: $(on "$machine" "${script_of[$machine]}" ready)"
      # A failing check starts a .NET process, so don't repeat it too often.
      sleep 0.3
    done
  done
  took=$(($(milliseconds) - began))
}

# Writes up to 100,000 keys in batches. For each batch, records the writes that were acknowledged before the first failure.
write() {
  local key=$1 one written
  while [ -e "$world/writing" ] && [ "$key" -lt $(($1 + 100000)) ]; do
    for one in "${servers[@]}"; do
      # Include stderr, so that counting stops at a connection error even if later requests in the batch succeed.
      written=$(seq "$key" $((key + 49)) | sed 's/.*/set key-& &/' | timeout 3 "${cli[@]}" -c -h "$one" 2>&1 |
        awk '/^OK$/ { written++; next } !/^->/ { exit } END { print written + 0 }')
      [ "$written" -gt 0 ] || continue
      seq "$key" $((key + written - 1)) >>"$world/acknowledged"
      key=$((key + written))
      break
    done
  done
}
begin_writing() {
  touch "$world/writing"
  write "$1" &
  writer=$!
}
# Waits for 100 more acknowledged writes, to confirm that the topology accepts writes again.
await_writes() {
  local wanted=$(($(wc -l <"$world/acknowledged") + 100)) deadline=$((SECONDS + patience))
  until [ "$(wc -l <"$world/acknowledged")" -ge $wanted ]; do
    [ $SECONDS -lt $deadline ] || end "$1: fewer than 100 writes were acknowledged within $patience s"
    sleep 0.1
  done
}
end_writing() {
  rm "$world/writing"
  wait "$writer"
}

# Reads the keys from the master. In a cluster, every master is queried for all keys, because following each redirection opens a new
# connection, which is too slow with TLS.
read_checked() {
  local one
  for one in "${servers[@]}"; do
    [ "$(ask "$one" role | head -n 1)" = master ] || continue
    sed 's/.*/get key-&/' "$world/checked" | timeout 30 "${cli[@]}" -h "$one"
    [ "$topology" = cluster ] || break
  done
}

# Verifies all writes acknowledged so far. The writer may still be running.
check_writes() {
  local lost count
  sort "$world/acknowledged" >"$world/checked"
  count=$(wc -l <"$world/checked")
  # The end of a password change closes all connections, which can cost one reply. The missing keys are therefore read again.
  for _ in 1 2; do
    read_checked | grep -xE '[0-9]+' | sort | comm -13 - "$world/checked" >"$world/missing"
    mv "$world/missing" "$world/checked"
  done
  lost=$(wc -l <"$world/checked")
  [ "$lost" = 0 ] || end "$1: $lost of $count acknowledged writes were lost"
  printf '%-16s %-28s ready after %5s ms, all %s acknowledged writes verified\n' "$topology" "$1" "$took" "$count"
}

# go_on EVENT KEY: checks that a new client can write after the event, using keys starting at KEY.
go_on() {
  begin_writing "$2"
  await_writes "$1"
  end_writing
}
