#!/bin/sh
# Sets up a container in new network, mount and PID namespaces, and becomes its first process.
#   container.sh ROOT LINK MAC ADDRESS/PREFIX USER GROUP FIREWALL_RULES SOURCE:TARGET... -- COMMAND...
set -eu
root=$1 link=$2 mac=$3 address=$4 user=$5 group=$6 rules=$7
shift 7

# Skip duplicate address detection, which delays the use of an IPv6 address, and let the rules redirect connections to 127.0.0.1.
case $address in *:*) address="$address nodad" ;; esac
echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet
[ -z "$rules" ] || echo "$rules" | iptables-restore

# /proc still belongs to the worker, so its process 1 is in the network namespace that has the bridge.
ip -batch - <<END
link add eth0 address $mac type veth peer name $link netns /proc/1/ns/net
address add $address dev eth0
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

# server.sh needs the capability to leave the group.
exec chroot "$root" setpriv --reuid="$user" --regid="$group" --clear-groups --inh-caps=+setgid --ambient-caps=+setgid "$@" </dev/null
