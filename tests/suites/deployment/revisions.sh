#!/usr/bin/env bash
# Deploys good and bad revisions to all nodes at once, the way Azure Container Apps can. At most one server and one sentinel may be down at
# any time, and no acknowledged write may be lost. check-deployment.sh runs this script in separate namespaces.
#   revisions.sh PUBLISHED_DIRECTORY RAFTNODE_DIRECTORY STATE_DIRECTORY TOPOLOGY
set -uo pipefail
here=$(dirname "$0")
published=$1 server=$2 world=$3 topology=$4
. "$here/world.sh"
. "$here/checks.sh"

# The time for all nodes to take their turns, in seconds.
deployment_timeout=240
restart_delay=3

# Each revision of a node is a machine named NODE.REVISION. For each node, 'serving' is the revision that its name leads to, and 'pending'
# is a newer one whose port hasn't opened yet.
declare -A serving pending restart_time password_of peer_secret_of
last_number=0 first_key=0

port_of() { if [[ $1 = *-sentinel-* ]]; then echo 26379; else echo 6379; fi; }
is_listening() { timeout 3 bash -c ": </dev/tcp/$(address_of "$1")/$(port_of "$1")" 2>/dev/null; }
is_running() { kill -0 "$(cat "$world/$1/pid")" 2>/dev/null; }

route() {
  local node
  for node in "${!serving[@]}"; do echo "$(address_of "${serving[$node]}") $node"; done >"$world/routes"
  cat "$world/routes" >"$world/hosts"
}
start_container() {
  REDIS_PASSWORD=${password_of[$1]} PEER_SECRET=${peer_secret_of[$1]} start_machine "$1" "${script_of[$1]}" "${1%.*}" "${1#*.}"
  disown
  route
}
retire() { kill -KILL "$(cat "$world/$1/pid")" 2>/dev/null; }

# The scripts of the revisions. Each function reads the published script.
good() { sed 's/"ConnectsByName": false/"ConnectsByName": true/'; }
crashing() { good | sed 's|^#settings *"dir /data"|#settings "port invalid",\n&|'; }

# deploy REVISION SCRIPT_FUNCTION: starts a revision of every node. The script is a secret, so it also changes for the existing revisions.
deploy() {
  local node machine
  for node in "${machines[@]}"; do
    "$2" <"$original/${script_of[$node]}" >"$published/new" && mv "$published/new" "$published/${script_of[$node]}"
  done
  for node in "${machines[@]}"; do
    [ -z "${pending[$node]-}" ] || retire "${pending[$node]}"
    machine=$node.$1
    make_machine "$machine" $((++last_number))
    mkdir -p "$world/$node/data"
    share_volume "$machine" "$node"
    ln -s "$world/$node/log" "$world/$machine/log"
    pending[$node]=$machine script_of[$machine]=${script_of[$node]}
    password_of[$machine]=$REDIS_PASSWORD peer_secret_of[$machine]=$PEER_SECRET
  done
  for node in "${machines[@]}"; do start_container "${pending[$node]}"; done
}

restart_if_exited() {
  ! is_running "$1" || return 0
  [ $SECONDS -ge "${restart_time[$1]:=$((SECONDS + restart_delay))}" ] || return 0
  restart_time[$1]=
  start_container "$1"
}

# Does what Azure does: restarts containers that have exited, and switches to a revision once its port is open.
run_platform() {
  local node machine
  for node in "${machines[@]}"; do
    if [ -n "${pending[$node]}" ] && is_listening "${pending[$node]}"; then
      [ -z "${serving[$node]-}" ] || retire "${serving[$node]}"
      serving[$node]=${pending[$node]} pending[$node]=
      route
    fi
    for machine in ${serving[$node]-} ${pending[$node]}; do restart_if_exited "$machine"; done
  done
}

stopped_among() { for node; do is_listening "${serving[$node]}" || echo "$node"; done; }

# The nodes are polled one at a time, so a second poll confirms that they were down at the same time.
check_stopped() {
  local stopped
  mapfile -t stopped < <(stopped_among "${@:2}")
  [ "$(stopped_among "${stopped[@]}" | wc -l)" -le 1 ] || end "$1: several nodes are down: ${stopped[*]}"
}

# run_until EVENT CONDITION...: runs the platform until the condition holds.
run_until() {
  local deadline=$((SECONDS + deployment_timeout))
  until run_platform && "${@:2}"; do
    [ $SECONDS -lt $deadline ] || end "$1: '${*:2}' was still false after $deployment_timeout s"
    if [ "$1" != 'first revision' ]; then
      check_stopped "$1" "${servers[@]}"
      check_stopped "$1" "${machines[@]:${#servers[@]}}"
    fi
    sleep 0.2
  done
}

all_serve() {
  local node
  for node in "${machines[@]}"; do [ "${serving[$node]-}" = "$node.$1" ] || return; done
  for node in "${machines[@]}"; do is_ready "$node.$1" || return; done
}
count_serving() { printf '%s\n' "${serving[@]}" | grep -c "\.$1$"; }
is_served() { [ "$(count_serving "$1")" -gt 0 ]; }
has_passed() { [ $SECONDS -ge "$1" ]; }
all_resumed() {
  local node
  for node in "${machines[@]}"; do grep -q "resuming revision $1" "$world/$node/log" || return; done
  all_serve "$1"
}

# Runs the platform for long enough that every waiting node has looked for its turn again.
run_one_more_round() { run_until "$1" has_passed $((SECONDS + 15)); }

# deploy_while_writing EVENT REVISION SCRIPT_FUNCTION CONDITION...
deploy_while_writing() {
  local began
  began=$(milliseconds)
  begin_writing $((first_key += 1000000))
  deploy "$2" "$3"
  run_until "$1" "${@:4}"
  took=$(($(milliseconds) - began))
  end_writing
}
verify() {
  go_on "$1" $((first_key += 1000000))
  check_writes "$1"
}

use_shape "$(published_shape)"
make_world
original=$published published=$world/secret
mkdir "$published"
: >"$world/acknowledged"

deploy first good
run_until 'first revision' all_serve first

deploy_while_writing 'bad revision' bad crashing all_resumed first
run_one_more_round 'bad revision'
all_serve first || end 'a node gave way to the bad revision again'
verify 'bad revision'

deploy_while_writing 'good revision' second good all_serve second
verify 'good revision'

[ "$topology" = raft ] || exit 0

REDIS_PASSWORD=changed
deploy_while_writing 'revision with new password' password good all_serve password
REDISCLI_AUTH=$REDIS_PASSWORD
verify 'revision with new password'

# The first node to get another peer secret runs, but can't catch up. The others wait for it until an operator overrides them.
PEER_SECRET=changed
deploy_while_writing 'revision that cannot join' secret good is_served secret
run_one_more_round 'revision that cannot join'
[ "$(count_serving secret)" = 1 ] || end 'a node gave way although its peer had not caught up'
for node in "${machines[@]}"; do
  [ -n "${pending[$node]}" ] || continue
  touch "$world/$node/data/give-way"
  run_until 'override' is_listening "$node.secret"
done
run_until 'override' all_serve secret
verify 'override'
