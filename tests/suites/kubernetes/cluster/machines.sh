# Simulates machines. Each machine is a set of Linux namespaces and a cgroup below the caller's cgroup. Its mounts, network links and
# firewall rules exist only inside those namespaces, and disappear when its init process exits.

init_pid() { cat "$state/$1/pid"; }
is_running() { [ -n "$(processes_of "$1")" ]; }
inside() { nsenter --target "$(init_pid "$1")" --net --mount --pid --cgroup "${@:2}"; }
network_of() { nsenter --target "$(init_pid "$1")" --net "${@:2}"; }

# Records the cluster's cgroup in each hierarchy, as lines of the form "CONTROLLERS DIRECTORY".
plan_cgroups() {
  local name controllers path
  name=test-cluster-$(cksum <<<"$state" | cut -d ' ' -f 1)
  while IFS=: read -r _ controllers path; do
    [ -z "$controllers" ] || echo "$controllers /sys/fs/cgroup/${controllers#name=}${path%/}/$name"
  done </proc/self/cgroup >"$state/cgroups"
  grep -q '^memory ' "$state/cgroups" || fail 'The test cluster requires cgroup v1.'
}

make_cgroup() {
  [ ! -d "$1" ] || return 0
  mkdir "$1"
  for file in cpuset.cpus cpuset.mems; do [ ! -e "$1/$file" ] || cat "$1/../$file" >"$1/$file"; done
}

# Raises the cluster's CPU share. By default, its dozens of processes together would get as much CPU time as one outside process.
raise_cpu_share() {
  local directory
  directory=$(awk '$1 ~ /(^|,)cpu(,|$)/ { print $2 }' "$state/cgroups")
  make_cgroup "$directory"
  echo $((32 * 1024)) >"$directory/cpu.shares"
}

processes_of() {
  local directory
  directory=$(awk '$1 == "memory" { print $2 }' "$state/cgroups")/$1
  [ ! -d "$directory" ] || find "$directory" -name cgroup.procs -exec cat {} + 2>/dev/null || true
}

remove_cgroups() {
  while read -r _ directory; do
    [ ! -d "$directory/$1" ] || find "$directory/$1" -depth -type d -exec rmdir {} + || return 1
  done <"$state/cgroups"
}

# boot MACHINE FUNCTION ARGUMENT...: starts a machine, and runs the function in its init process once it has an IP address.
boot() {
  local machine=$1 parent
  mkdir -p "$state/$machine"
  (
    while read -r _ directory; do
      make_cgroup "$directory" && make_cgroup "$directory/$machine" && echo $BASHPID >"$directory/$machine/cgroup.procs"
    done <"$state/cgroups"
    exec env -i PATH="$PATH" HOME="$state/$machine" CLUSTER_STATE="$state" CLUSTER_TOOLS="$tools" \
      setsid unshare --net --mount --uts --ipc --cgroup --pid --fork --kill-child --mount-proc bash "$state/scripts/cluster.sh" init "$@"
  ) </dev/null >>"$state/$machine/boot.log" 2>&1 &
  parent=$!
  await "$machine to start" grep -qx unshare "/proc/$parent/comm"
  await "$machine to start" pgrep --parent $parent
  pgrep --parent $parent >"$state/$machine/pid"
}

# Stops a machine. The kernel kills all processes in a PID namespace when its init process exits.
halt() {
  local first
  first=$(init_pid "$1" 2>/dev/null) || return 0
  if grep -qx "$first" <<<"$(processes_of "$1")"; then kill -KILL "$first"; fi
  await "$1 to stop" remove_cgroups "$1"
  rm "$state/$1/pid"
}

run_init() {
  machine=$1
  cd "$state/$machine" || exit 1
  hostname "$machine"
  mount -t tmpfs tmpfs /run
  mount --bind "$state/resolv.conf" /etc/resolv.conf
  ip link set lo up
  await 'an IP address' sh -c "ip -4 address | grep -q $net"
  "${@:2}"
  # The init process reaps orphaned processes while it waits.
  sleep infinity &
  wait
}

daemon() { "$@" >>"$1.log" 2>&1 & }
