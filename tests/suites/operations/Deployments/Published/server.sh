#!/bin/sh
# Stands in for redis-server in a container, and adds the arguments that make this node slow.
# shellcheck disable=SC2046 # Each word is an argument.
exec /server/bin/redis-server "$@" $([ "$1" = --version ] || cat "/shims/$NODE.arguments" 2>/dev/null)
