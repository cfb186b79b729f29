#!/bin/bash
# Records the files that a Redis or Valkey server writes, as test data for RecordedServerTests.
#   record.sh SERVER_PATH NAME    writes NAME.tar.gz next to this script
set -euo pipefail
server=$(realpath "${1:?the path of redis-server or valkey-server}") name=${2:?a name, such as redis-8.8.0}
here=$(dirname "$(realpath "$0")") work=$(mktemp -d)
trap 'kill $(jobs -p); wait; rm -rf "$work"' EXIT
cd "$work"
mkdir -p out/{snapshot,changes,rewritten,requests,payloads}
ask() { redis-cli -s socket --raw "$@"; }

rewrite() {
    ask config set aof-use-rdb-preamble "$1"
    ask bgrewriteaof
    while [[ $(ask info persistence) == *aof_rewrite_in_progress:1* ]]; do sleep 0.1; done
    cp -r appendonly* "out/$2"
}

printf '%s\n' 'port 0' 'unixsocket socket' 'appendonly yes' 'appendfsync always' > redis.conf
[[ $("$server" --version) == *v=6.* ]] || echo 'enable-debug-command yes' >> redis.conf
"$server" ./redis.conf > log &
for _ in {1..100}; do [[ $(ask ping 2>&1) == PONG ]] && break; sleep 0.1; done

{
    grep -v '^#' "$here/requests.txt" | ask
    cp -r appendonly* out/changes
    rewrite yes rewritten
    rewrite no requests
    ask save
    ask config rewrite
} | grep '^ERR' || true
cp dump.rdb out/snapshot
for key in $(ask keys '*'); do ask dump "$key" | head -c -1 > "out/payloads/$key"; done

# Save all of the server's settings, followed by the configuration file that CONFIG REWRITE produced.
{ ask config get '*' | paste - - | sed 's/\t\(.*\)/ "\1"/' | sort; cat redis.conf; } | grep -v '^dir ' > out/redis.conf
ask --eval "$here/facts.lua" > out/facts
ask debug digest > out/digest
ask debug digest-value $(ask keys '*' | LC_ALL=C sort) > out/value-digests
tar -czf "$here/$name.tar.gz" --owner=0 --group=0 --sort=name -C out .
