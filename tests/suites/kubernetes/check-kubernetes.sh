#!/usr/bin/env bash
# Deploys the sample application to a three-node Kubernetes cluster, runs scenarios under a write load, and prints a table of the results.
#   check-kubernetes.sh [--reuse] [--keep] [SCENARIO...] [TOPOLOGY...]
# A scenario is the name of a file in scenarios/. A topology is master-replica, sentinel, cluster or raft. The default is all of them.
#   --reuse   uses the existing builds, and a cluster that you started with cluster/cluster.sh and filled with build-images.sh
#   --keep    with --reuse, leaves the namespace of a failed scenario running so that you can inspect it
# The script requires root, cgroup v1, Debian 12 and micromamba.
set -u
here=$(cd "$(dirname "$0")" && pwd)
. "$here/../../../scripts/prerequisites.sh"

all_topologies=(master-replica sentinel cluster raft)
scenarios=() selected=() reuses=no keeps=no
for argument in "$@"; do
  if [ "$argument" = --reuse ]; then reuses=yes
  elif [ "$argument" = --keep ]; then keeps=yes
  elif [[ " ${all_topologies[*]} " = *" $argument "* ]]; then selected+=("$argument")
  elif [ -f "$here/scenarios/$argument.sh" ]; then scenarios+=("$argument")
  else fail "Unknown argument '$argument'. Use one of: ${all_topologies[*]} $(basename -s .sh "$here"/scenarios/* | xargs)"
  fi
done
[ ${#scenarios[@]} -gt 0 ] || mapfile -t scenarios < <(basename -s .sh "$here"/scenarios/*.sh)
[ ${#selected[@]} -gt 0 ] || selected=("${all_topologies[@]}")
[ "$(id -u)" = 0 ] || fail 'The Kubernetes tests require root.'
[ $reuses = yes ] || export CLUSTER_STATE=${TMPDIR:-/tmp}/test-cluster-$$
. "$here/lib/all.sh"
. "$here/lib/results.sh"

# Undoes what the current scenario changed outside its namespace, and removes its deployment unless the first argument is 'keep'.
end_scenario() {
  [ -n "${namespace-}" ] || return 0
  [ ! -e "$work/on-exit" ] || . "$work/on-exit"
  if [ "${1-}" = keep ]; then kill_writer; else remove; fi
  namespace=
}

clean_up() {
  if [ $reuses = yes ]; then
    end_scenario >/dev/null 2>&1
  else
    # Removing the cluster also removes the deployment.
    end_scenario keep >/dev/null 2>&1
    cluster down
  fi
  rmdir "$logs" 2>/dev/null || echo "The logs of the scenarios that didn't pass are in $logs."
}

prepare() {
  need_dotnet
  install redis-cli redis-tools
  install jq jq
  build "$repository/AppHost" && build "$here/Writer" && cluster up && "$here/build-images.sh"
}

# run_scenario SCENARIO TOPOLOGY
run_scenario() {
  local log=$logs/$1-$2.log started=$SECONDS status
  use "$2" "$1-$2-$$"
  printf '%s: %s\n' "$1" "$2"
  # Don't run the subshell as a condition, because that would disable 'set -e' inside it.
  (set -e; . "$here/scenarios/$1.sh"; run) >"$log" 2>&1 </dev/null
  status=$?
  [ $status = 0 ] || { tail -n 8 "$log" | sed 's/^/    /' && diagnose 40 >>"$log" 2>&1; }
  add_result "$1" $status $((SECONDS - started))
  printf '%s\n' "${rows[-1]}"
  if [ $status != 0 ] && [ $keeps = yes ]; then end_scenario keep; else end_scenario; fi >>"$log" 2>&1
  [ $status != 0 ] || rm "$log"
}

supports() (topologies=("${all_topologies[@]}") && . "$here/scenarios/$1.sh" && [[ " ${topologies[*]} " = *" $2 "* ]])

logs=$(mktemp -d -t kubernetes-logs.XXXXXX)
trap clean_up EXIT
trap 'print_results; exit 130' INT TERM
[ $reuses = yes ] || prepare || exit 1
kubectl get --raw /readyz >/dev/null || fail "The test cluster isn't running. Start it with $here/cluster/cluster.sh up, or omit --reuse."
for scenario in "${scenarios[@]}"; do
  for name in "${selected[@]}"; do
    if supports "$scenario" "$name"; then run_scenario "$scenario" "$name"; fi
  done
done
print_results
