# Simulates machines for published nodes. Like a container, each machine has its own IP address, root directory and PID namespace. Source
# this file inside 'unshare --mount --net --pid', so that everything is cleaned up when the shell exits. Requires root, but no container
# engine. The caller sets these variables:
#   published     the directory of the node scripts that 'aspire publish' writes for Docker Compose
#   server        the directory that contains the RaftNode executable
#   world         a directory for the state of the machines
#   shape         the counts that the first server announces, as in NODE_SHAPE in docker-compose.yaml
#   placement     optional; an associative array that assigns machines to physical hosts, as Kubernetes does with MACHINE
#   certificates  optional; enables TLS with the key.pem and self-signed certificate.pem in this directory

network=10.40.0
declare -A placement
export REDISCLI_AUTH=pass REDIS_PASSWORD='pass' PEER_SECRET='secret'

cli=(redis-cli) tls_variables=()
if [ -n "${certificates-}" ]; then
  cli+=(--tls --cacert "$certificates/certificate.pem")
  # Pass each file in a different supported encoding: Base64, plain PEM, and wrapped Base64 of a PEM file with a BOM and CRLF.
  tls_variables=("TLS_KEY=$(base64 -w0 "$certificates/key.pem")" "TLS_CERTIFICATE=$(cat "$certificates/certificate.pem")"
    "TLS_AUTHORITY=$(sed '1s/^/\xef\xbb\xbf/; s/$/\r/' "$certificates/certificate.pem" | base64)")
fi

make_world() {
  mount -t tmpfs tmpfs /run
  mkdir -p /run/netns "$world"
  # Keep the volumes in memory, because a cluster node flushes its configuration to disk for every slot that moves.
  mount -t tmpfs tmpfs "$world"
  mkdir "$world/shared" "$world/runtime"
  # This stands in for the service that copies the .NET runtime to a volume, which the containers suite tests.
  printf '#!/bin/sh\nexec /usr/share/dotnet/dotnet "$@"\n' >"$world/runtime/run"
  chmod +x "$world/runtime/run"
  echo 'hosts: files' >"$world/nsswitch.conf"
  : >"$world/hosts"
  mount --bind "$world/nsswitch.conf" /etc/nsswitch.conf
  mount --bind "$world/hosts" /etc/hosts
  ip link set lo up
  ip link add bridge type bridge
  ip link set bridge up
  ip address add $network.254/24 dev bridge
}

# make_machine NAME NUMBER: creates a machine that shares the host's installed programs. NUMBER is the last octet of its IP address.
make_machine() {
  local root=$world/$1/root directory
  ip netns add "$1"
  ip link add "link$2" type veth peer name eth0 netns "$1"
  ip link set "link$2" master bridge up
  ip netns exec "$1" ip link set lo up
  mkdir -p "$root"/{usr,etc,proc,dev,tmp,var/tmp,topology,node-runtime,app,data} "$world/$1/data"
  for directory in bin lib lib64 sbin; do ln -s "usr/$directory" "$root/$directory"; done
  mount --bind /usr "$root/usr"
  mount --rbind /etc "$root/etc"
  mount --rbind /dev "$root/dev"
  mount --bind "$published" "$root/topology"
  mount --bind "$world/runtime" "$root/node-runtime"
  mount --bind "$server" "$root/app"
  mount --bind "$world/$1/data" "$root/data"
  mount --bind "$world/shared" "$root/var/tmp"
  echo "$2" >"$world/$1/number"
}

address_of() { echo "$network.$(cat "$world/$1/number")"; }

# start_machine NAME SCRIPT [NODE [REVISION]]: starts a machine on the current network. NODE is its host name and defaults to NAME. The host
# name resolves only while the machine is running.
start_machine() {
  local address node=${3-$1} own_shape=
  [[ $node != *-1 || $node = *-sentinel-* ]] || own_shape=$shape
  address=$(address_of "$1")
  ip netns exec "$1" ip address flush dev eth0
  ip netns exec "$1" ip address add "$address/24" dev eth0
  ip netns exec "$1" ip link set eth0 up
  echo "$address $node" >>"$world/hosts"
  rm -rf "$world/$1/root/tmp"/*
  ip netns exec "$1" unshare --pid --fork --kill-child chroot "$world/$1/root" /bin/sh -c 'mount -t proc proc /proc; exec env -i "$@"' start \
    PATH=/usr/bin:/bin DOTNET_ROOT=/usr/share/dotnet DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 \
    "NODE=$node" "REDIS_PASSWORD=$REDIS_PASSWORD" "PEER_SECRET=$PEER_SECRET" "CONTAINER_APP_REVISION=${4-}" \
    "NODE_SHAPE=$own_shape" "MACHINE=${placement[$1]-}" "${tls_variables[@]}" /bin/sh "/topology/$2" >>"$world/$1/log" 2>&1 &
  echo $! >"$world/$1/pid"
}

# end_machine NAME SIGNAL: stops a machine. TERM requests a graceful shutdown, like 'docker stop', and KILL simulates a crash.
end_machine() {
  local outer
  outer=$(cat "$world/$1/pid")
  kill "-$2" "$(pgrep -P "$outer")" 2>/dev/null
  await_end "$1"
}

# await_end NAME: waits for a machine to exit, and then removes its host name.
await_end() {
  wait "$(cat "$world/$1/pid")" 2>/dev/null
  sed "/^$(address_of "$1") /d" "$world/hosts" >"$world/hosts.new"
  cat "$world/hosts.new" >"$world/hosts"
}

# share_volume NAME OTHER: mounts the data volume of machine OTHER in machine NAME.
share_volume() {
  umount "$world/$1/root/data"
  mount --bind "$world/$2/data" "$world/$1/root/data"
}

lose_volume() { find "$world/$1/data" -mindepth 1 -delete; }

# on NAME SCRIPT ARGUMENT...: runs a script inside a machine, the way a container health check does.
on() {
  local first variables
  first=$(pgrep -P "$(cat "$world/$1/pid")") && mapfile -d '' variables <"/proc/$first/environ" || { echo "$1 isn't running" && return 1; }
  nsenter --target "$first" --net --mount --pid --root --wd env -i "${variables[@]}" /bin/sh "/topology/$2" "${@:3}"
}

# swap_addresses NAME OTHER: exchanges the IP addresses of two stopped machines.
swap_addresses() {
  local number namespace
  number=$(cat "$world/$1/number")
  cat "$world/$2/number" >"$world/$1/number"
  echo "$number" >"$world/$2/number"
  for namespace in "$1" "$2"; do ip netns exec "$namespace" ip address flush dev eth0; done
  ip neighbour flush all
  ip -all netns exec ip neighbour flush all >/dev/null
}

move_network() {
  ip address del $network.254/24 dev bridge
  network=$1
  ip address add "$network.254/24" dev bridge
}
