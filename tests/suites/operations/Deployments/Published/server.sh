#!/bin/sh
# Stands in for redis-server in a container. Adds the arguments that make this node slow, and leaves the agent's group, whose connections
# are redirected to the suite.
# shellcheck disable=SC2046 # Each word is an argument.
exec setpriv --regid="$(id -u)" --clear-groups \
  /server/bin/redis-server "$@" $([ "$1" = --version ] || cat "/shims/$NODE.arguments" 2>/dev/null)
