#!/bin/sh
# Sets up a container in new network, mount and PID namespaces, and becomes its first process.
#   container.sh ROOT LINK NUMBER USER SOURCE:TARGET... -- COMMAND...
set -eu
root=$1 link=$2 number=$3 user=$4
shift 4

# /proc still belongs to the worker, so its process 1 is in the network namespace that has the bridge.
ip -batch - <<END
link add eth0 address 02:42:0a:63:00:$(printf %02x "$number") type veth peer name $link netns /proc/1/ns/net
address add 10.99.0.$number/24 dev eth0
link set eth0 up
link set lo up
END
nsenter --net=/proc/1/ns/net ip link set "$link" master bridge0 up

mkdir -p "$root/proc" "$root/tmp"
chmod 1777 "$root/tmp"
[ -L "$root/bin" ] || ln -s usr/bin usr/sbin usr/lib usr/lib64 "$root"
while [ "$1" != -- ]; do
  source=${1%%:*} target=$root${1#*:}
  [ -e "$target" ] || if [ -d "$source" ]; then mkdir -p "$target"; else install -D /dev/null "$target"; fi
  mount --rbind "$source" "$target"
  shift
done
shift
mount -t proc proc "$root/proc"
exec chroot --userspec="$user:$user" "$root" "$@" </dev/null
