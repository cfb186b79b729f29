#!/usr/bin/env bash
# Runs the sample application on the stand-in laptop as the README describes. Started by the desktop suite, through laptop.sh.
#   check-sample.sh REPOSITORY EXPERIMENTS
set -euo pipefail
repository=$1 experiments=$2 log=/tmp/run.log api=http://127.0.0.1:5180

fail() {
  tail -n 30 $log
  echo "FAILED: $*"
  exit 1
}

# wait_until SECONDS DESCRIPTION COMMAND...
wait_until() {
  local deadline=$((SECONDS + $1))
  until "${@:3}"; do
    [ $SECONDS -lt $deadline ] || fail "$2 didn't happen within $1 seconds."
    sleep 0.5
  done
}

is_ready() {
  kill -0 "$apphost" 2>/dev/null || fail 'The AppHost exited.'
  if grep -q 'failed to start' $log; then fail 'A resource failed to start.'; fi
  grep -q '^Ready: master-replica, sentinel, cluster, raft' $log
}

start() {
  if command -v redis-server >/dev/null; then fail 'The laptop must not have Redis.'; fi
  dev "$repository/run" >$log 2>&1 &
  apphost=$!
  wait_until 600 Ready is_ready
  grep '^Ready' $log
  local link
  link=$(sed -n 's/^Live view: //p' $log)
  page=${link%%/#*} token=${link##*[#=]}
}

call_page() { curl --silent --fail --no-buffer --header "Authorization: Bearer $token" "$page/api/$1" "${@:2}"; }

# read_state KEY: prints the first message of the page's state that has the key.
read_state() { { call_page state --max-time 10 || true; } | sed -n "/^{\"$1\"/{p;q}"; }

has_finished() { read_state experiment | tee /tmp/state | jq --exit-status '.experiment.state == "completed"' >/dev/null; }

is_healthy() { curl --silent --fail --output /dev/null $api/health; }

# Sends the request of the page's "Run experiment" button, and checks that only the asynchronous topologies lose writes.
check_experiment() {
  wait_until 60 'A healthy application' is_healthy
  call_page experiment --json '{"fault":"isolate","remedies":[]}' >/dev/null || fail "The experiment didn't start."
  wait_until 120 'The end of the experiment' has_finished
  local lost
  lost=$(jq --compact-output '.experiment.topologies
    | map({(.name): (.runs[0] | select(.state == "completed") | .writes.lost | length)}) | add' /tmp/state)
  echo "Lost writes: $lost"
  jq --exit-status '.["master-replica"] > 0 and .sentinel > 0 and .cluster > 0 and .raft == 0' <<<"$lost" >/dev/null ||
    fail "Unexpected verdict: $(jq --compact-output '[.experiment.topologies[].explanation]' /tmp/state)"
}

# drill_matches FILTER: saves the report of the drill that the page selects, and tests it with a jq filter.
drill_matches() { read_state drills | jq '.drills[0].report' | tee /tmp/drill | jq --exit-status "$1" >/dev/null; }

# Sends the request of the page's "Run drill" button, and checks that an outage makes users wait for seconds only without the fix.
check_comparison() {
  local start=$SECONDS outage='[.results[] | select(.scenario == "outage" and .impact)]'
  call_page drills/cache --json '{}' >/dev/null || fail "The drill didn't start."
  wait_until 120 'The first result of the drill' drill_matches ".outcome != \"running\" or ($outage | length == 2)"
  echo "After $((SECONDS - start)) seconds: $(jq --compact-output "$outage | map({(.resource): .impact.summary}) | add" /tmp/drill)"
  drill_matches ".comparison and ($outage | map(.impact.requests[0] | .failed == 0 and .maxMilliseconds < 2000) == [false, true])" ||
    fail "Unexpected comparison: $(jq --compact-output '[.summary, .warnings]' /tmp/drill)"
  call_page drills/cache --request DELETE >/dev/null || fail "The drill couldn't be canceled."
  wait_until 120 'The end of the drill' drill_matches '.outcome != "running"'
}

can_neighbor_connect() { ip netns exec neighbor timeout 2 bash -c "exec 3<>/dev/tcp/192.168.77.20/$1" 2>/dev/null; }

check_neighbor() {
  local port ports
  ports=$(ss --listening --tcp --numeric --no-header | awk '{ sub(/.*:/, "", $4); print $4 }' | sort -u)
  for port in $ports; do
    if can_neighbor_connect "$port"; then fail "The neighbor can connect to port $port."; fi
  done
  # Make sure that the check can fail.
  openssl s_server -quiet -nocert -accept 7999 >/dev/null 2>&1 &
  wait_until 10 'A connection to an open port' can_neighbor_connect 7999
  kill $!
  echo "The neighbor can connect to none of $(wc -w <<<"$ports") listening ports."
}

# write_to_all ROUND TIMEOUT
write_to_all() {
  local topology
  for topology in master-replica sentinel cluster raft; do
    curl --silent --show-error --fail --max-time "$2" --output /dev/null "$api/$topology/cache" \
      --json "{\"key\":\"key-$1\",\"value\":\"1\"}" || fail "Write $1 to $topology failed."
  done
}

# Writes to every topology while the laptop loses its address and joins another network. No write may fail.
check_address_change() {
  local round
  wait_until 60 'A healthy application' is_healthy
  # The first requests include JIT compilation.
  write_to_all 0 15
  for round in $(seq 150); do
    case $round in
      25) ip address flush dev wlan0 ;;
      75) ip address add 192.168.78.20/24 dev wlan0 && ip route add default via 192.168.78.1 ;;
    esac
    write_to_all "$round" 2
    is_healthy || fail "The application became unhealthy in round $round."
  done
  echo "All $round writes to each topology succeeded during the address change."
}

is_clean() { [ -z "$(dev "$CLI" ps --all --quiet; dev "$CLI" volume ls --quiet --filter name=redis-topologies-)" ]; }

stop() {
  kill "$apphost"
  wait "$apphost" || fail "The AppHost exited with code $?."
  wait_until 30 'The removal of the containers and temporary volumes' is_clean
}

check_unreachable_address() {
  dev "$repository/run" --Topologies:Enabled=master-replica \
    --Topologies:Defaults:AnnounceAddress=192.168.77.99 >$log 2>&1 &
  apphost=$!
  wait_until 120 'A report of the unreachable address' grep -q 'The nodes announce 192.168.77.99' $log
  if grep -q '^Ready' $log; then fail 'A topology that announces an unreachable address became ready.'; fi
  stop
}

start
check_comparison
for _ in $(seq "$experiments"); do check_experiment; done
if [ "$NETWORK" = online ]; then
  check_neighbor
  check_address_change
fi
stop
if [ "$NETWORK" = offline ]; then check_unreachable_address; fi
