#!/usr/bin/env bash
# Runs a command on the stand-in laptop, in private network, mount and process namespaces. Everything stops when the command ends.
#   laptop.sh DIRECTORY ENGINE NETWORK COMMAND...
# ENGINE    podman         a remote client and a rootless service, as on Windows and macOS
#           podman-local   rootless Podman as on Linux, with the hosting package's Linux code paths
#           docker         rootless Docker
# NETWORK   online         wlan0 is 192.168.77.20, and the network namespace 'neighbor' is another machine on that network
#           offline        loopback only
# The command runs as root, so that it can change the network. 'dev COMMAND...' runs a command as the laptop's user.
# The directories in SHARE, separated by spaces, are mounted at the same paths.
set -euo pipefail
[ $$ = 1 ] || exec unshare --mount --net --pid --uts --ipc --fork --kill-child "$0" "$@"
directory=$(realpath "$1") root=$(realpath "$1")/root
export ENGINE=$2 NETWORK=$3

enter_file_system() {
  local path
  share() { mkdir -p "$root$2" && mount --bind -o "$3" "$1" "$root$2"; }
  mount --bind "$root" "$root"
  mount -t proc proc "$root/proc"
  mount -t sysfs sys "$root/sys"
  mount -t cgroup2 none "$root/sys/fs/cgroup"
  mount --rbind /dev "$root/dev"
  mount -t tmpfs tmpfs "$root/dev/shm"
  # Rootless engines need a TUN device that any user can open. On a real laptop, udev sets that mode.
  mount -t tmpfs -o mode=755 tmpfs "$root/dev/net"
  mknod --mode 666 "$root/dev/net/tun" c 10 200
  mount -t tmpfs -o mode=755 tmpfs "$root/run"
  mount -t tmpfs -o mode=1777 tmpfs "$root/tmp"
  share "$(dirname "$(realpath "$(command -v dotnet)")")" /opt/dotnet ro
  share "${NUGET_PACKAGES:-$HOME/.nuget/packages}" /opt/packages ro
  share "$directory/images" /opt/images ro
  for path in ${SHARE-}; do share "$path" "$path" rw; done
  mkdir -p "$root/old"
  cd "$root" && pivot_root . old && cd /
  export PATH=/run/bin:/opt/dotnet:/usr/sbin:/usr/bin
  hash -r
  umount --lazy /old
  mount --make-rshared /
}

set_up_network() {
  hostname laptop
  printf '127.0.0.1 localhost laptop\n::1 localhost\n' >/etc/hosts
  echo 'nameserver 127.0.0.1' >/etc/resolv.conf
  ip link set lo up
  [ "$NETWORK" = online ] || return 0
  ip netns add neighbor
  ip link add wlan0 type veth peer name eth0 netns neighbor
  ip -n neighbor address add 192.168.77.1/24 dev eth0
  ip -n neighbor link set eth0 up
  ip address add 192.168.77.20/24 dev wlan0
  ip link set wlan0 up
  ip route add default via 192.168.77.1
}

# The user starts with an empty environment, and restores NuGet packages from the host's package folder.
set_up_user() {
  install -d -o dev -m 700 /run/user/1500
  mkdir /run/bin
  cat >/run/bin/dev <<END
#!/bin/sh
exec setpriv --reuid dev --regid dev --init-groups env --ignore-environment PATH=$PATH HOME=/home/dev USER=dev \\
  XDG_RUNTIME_DIR=/run/user/1500 DOCKER_HOST=unix:///run/user/1500/docker.sock DOTNET_ROOT=/opt/dotnet DOTNET_NOLOGO=1 \\
  DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false NUGET_CERT_REVOCATION_MODE=offline \\
  REDIS_TOPOLOGIES_PORTABLE=$([ "$ENGINE" = podman-local ] && echo 0 || echo 1) "\$@"
END
  chmod +x /run/bin/dev
  echo '<configuration><packageSources><clear/><add key="host" value="/opt/packages"/></packageSources></configuration>' \
    >/home/dev/nuget.config
}

# Podman sends its events to the journal, as it does in its virtual machine. With an event file, Podman 5.4 can crash while reading it.
start_journal() {
  tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id
  printf '%s\n' '[Journal]' Storage=volatile ReadKMsg=no Audit= >/etc/systemd/journald.conf
  install -d -g dev -m 2755 /run/log/journal
  /usr/lib/systemd/systemd-journald >/run/journal.log 2>&1 &
}

start_engine() {
  printf '%s\n' '[containers]' 'default_ulimits = []' '[engine]' 'cgroup_manager = "cgroupfs"' 'events_logger = "journald"' \
    '[network]' 'default_rootless_network_cmd = "slirp4netns"' >/etc/containers/containers.conf
  echo 'unqualified-search-registries = []' >/etc/containers/registries.conf
  export CLI=${ENGINE%-local}
  case $ENGINE in
    podman)
      ln -s /opt/engines/podman-remote /run/bin/podman
      dev /opt/engines/podman system service --time 0 >/run/engine.log 2>&1 &
      ;;
    podman-local) ln -s /opt/engines/podman /run/bin/podman ;;
    docker)
      ln -s /opt/engines/docker /run/bin/docker
      # A rootless engine can't see the host's routes. With the default pools, its 19th network would contain the laptop's address.
      dev /usr/share/docker.io/contrib/dockerd-rootless.sh --default-address-pool base=172.18.0.0/16,size=24 >/run/engine.log 2>&1 &
      ;;
  esac
  local deadline=$((SECONDS + 60))
  until dev "$CLI" info >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || { dev "$CLI" info; tail -n 20 /run/engine.log; exit 1; }
    sleep 0.3
  done
}

# Removes what an interrupted run left behind.
clean_engine() {
  dev "$CLI" ps --all --quiet | xargs --no-run-if-empty dev "$CLI" rm --force >/dev/null
  dev "$CLI" volume ls --quiet | xargs --no-run-if-empty dev "$CLI" volume rm >/dev/null
  dev "$CLI" network prune --force >/dev/null
}

# import ARCHIVE NAME
import() {
  dev "$CLI" image inspect "$2" >/dev/null 2>&1 ||
    dev "$CLI" import --change 'WORKDIR /data' --change 'ENV PATH=/usr/local/bin:/usr/bin:/bin' "/opt/images/$1.tar" "$2" >/dev/null
}

enter_file_system
set_up_network
set_up_user
start_journal
start_engine
clean_engine
import redis docker.io/library/redis:8.8
# The sample uses the default tag.
dev "$CLI" tag docker.io/library/redis:8.8 docker.io/library/redis:8.6
import valkey docker.io/valkey/valkey:9.1-busybox
import node localhost/node-test:local
import runtime localhost/dotnet-test-runtime:11.0
dev "$CLI" tag localhost/dotnet-test-runtime:11.0 mcr.microsoft.com/dotnet/runtime:11.0
"${@:4}"
