#!/usr/bin/env bash
# Tests the sample application and the container topologies on a stand-in for a laptop with a desktop container engine. See README.md.
#   check-desktop.sh [--reuse] [--experiments=N] [CHECK...]
# A check is a name from the list below, or the start of one. The default is all of them.
#   --reuse           keeps the laptop's copy of the repository and its build output, and updates only the files that changed
#   --experiments=N   runs the live page's experiment N times in each sample check instead of once
# To run only some of the container tests, set FILTER to a 'dotnet test' filter.
set -uo pipefail
here=$(cd "$(dirname "$0")" && pwd)
. "$here/../../../scripts/prerequisites.sh"

all_checks=(forwarder sample-podman-{online,offline} sample-docker-{online,offline} sample-podman-local tests-podman tests-docker)
selected=() reuses=no experiments=1
for argument in "$@"; do
  case $argument in
    --reuse) reuses=yes ;;
    --experiments=*) experiments=${argument#*=} ;;
    *)
      [[ " ${all_checks[*]}" = *" $argument"* ]] || fail "Unknown check '$argument'. Use one of: ${all_checks[*]}"
      selected+=("$argument")
      ;;
  esac
done
[[ $experiments =~ ^[1-9][0-9]*$ ]] || fail "--experiments requires a positive number."

laptop=${XDG_CACHE_HOME:-$HOME/.cache}/redis-topologies/laptop
clone=/home/dev/repository

prepare() {
  need_dotnet
  install npm nodejs npm
  install rsync rsync
  "$here/build-laptop.sh" "$laptop" || return
  # The laptop has no package feed, so fill the package folders that it reads.
  dotnet restore "$repository/aspire.sln" --verbosity quiet || return
  npm ci --silent --prefix "$repository/tests/AppHost.Tests/node-clients" || return
  [ $reuses = yes ] || rm -rf "$laptop/root$clone"
  (cd "$repository" && git ls-files --cached --others --exclude-standard && echo tests/AppHost.Tests/node-clients/node_modules) |
    rsync --archive --recursive --chown=1500:1500 --files-from=- --ignore-missing-args "$repository" "$laptop/root$clone"
}

# Checks that the committed executables match their source, and runs the forwarder's tests on the Arm64 one.
check_forwarder() {
  local native=$repository/Hosting/Forwarding/Native output status
  install qemu-aarch64 qemu-user
  output=$(mktemp -d)
  "$native/build.sh" "$output" && cmp "$output/forwarder-x64" "$native/forwarder-x64" &&
    cmp "$output/forwarder-arm64" "$native/forwarder-arm64" &&
    FORWARDER_EMULATOR=qemu-aarch64 "$repository/test" --filter=ForwarderTests Hosting.Tests
  status=$?
  rm -rf "$output"
  return $status
}

check_sample() { "$here/laptop.sh" "$laptop" "$1" "$2" $clone/tests/suites/desktop/check-sample.sh $clone "$experiments"; }

# check_tests ENGINE NETWORK IMAGE: runs the container tests of the hosting package.
check_tests() {
  "$here/laptop.sh" "$laptop" "$1" "$2" dev TEST_REDIS_IMAGE="$3" RunAnalyzers=false \
    dotnet test $clone/tests/Hosting.Tests --configuration Release --logger 'console;verbosity=normal' \
    --filter "${FILTER:-FullyQualifiedName~container&FullyQualifiedName!~Publishing}" -nodeReuse:false -p:UseSharedCompilation=false -- xUnit.MaxParallelThreads=1
}

run_check() {
  case $1 in
    forwarder) check_forwarder ;;
    sample-podman-local) check_sample podman-local offline ;;
    sample-*) check_sample "$(cut -d- -f2 <<<"$1")" "${1##*-}" ;;
    tests-podman) check_tests podman offline library/redis:8.8 ;;
    tests-docker) check_tests docker online valkey/valkey:9.1-busybox ;;
  esac
}

prepare || fail "The stand-in laptop couldn't be prepared."
passed=0 failures=()
for check in "${all_checks[@]}"; do
  for prefix in "${selected[@]:-}"; do
    [[ $check = "$prefix"* ]] || continue
    printf '\n-- %s\n' "$check"
    if run_check "$check"; then passed=$((passed + 1)); else failures+=("$check"); fi
    break
  done
done
[ ${#failures[@]} = 0 ] || printf '\nFailed: %s\n' "${failures[*]}"
printf '%s passed, %s failed\n' $passed ${#failures[@]}
[ ${#failures[@]} = 0 ]
