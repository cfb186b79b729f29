#!/bin/bash
# Stands in for redis-server under the AppHost. Sends the process ID and the server's output to the suite, adds the arguments that make
# this node slow, and leaves the AppHost's group, whose connections are redirected to the suite.
shims=${0%/*}
server=$(<"$shims/server")
[[ "$* $PWD" =~ cache(-sentinel)?-[0-9]+ ]] || exec "$server" "$@"
node=${BASH_REMATCH[0]}
exec >"/dev/tcp/127.0.0.1/$(<"$shims/log-port")" 2>&1
# If the node has an agent, faults act on that process and its server together.
if grep -qa NodeAgent /proc/$PPID/cmdline; then echo "$node $PPID"; else echo "$node $$"; fi
# shellcheck disable=SC2046 # Each word is an argument.
exec setpriv --regid=0 --clear-groups "$server" "$@" $(cat "$shims/$node.arguments" 2>/dev/null)
