#!/usr/bin/env bash
# Transfers the leadership of a Raft group and shuts down its leader while unmodified clients send 1,000 requests per second. The check
# fails if any request fails.
#   ./test --suite=libraries handovers                                tests StackExchange.Redis 2 and 3, ioredis and node-redis
#   ./test --suite=libraries handovers python3 python/_handover.py    tests another client; this example requires redis-py 7
set -euo pipefail
cd "$(dirname "$0")"
. ../../../scripts/prerequisites.sh

status=0
check() { dotnet "$repository/tests/suites/libraries/Handovers/bin/Release/net11.0/Handovers.dll" "$@" || status=1; }

need_dotnet
build "$repository/tests/suites/libraries/Handovers"
check "$@"
[ $# -eq 0 ] || exit $status

check maintNotifications=Enabled

STACKEXCHANGE_VERSION=2.13.23 build "$repository/tests/suites/libraries/Handovers"
check

need_node
(cd node && npm ci --ignore-scripts --no-audit --no-fund >/dev/null)
check node node/_handover.mjs ioredis
check node node/_handover.mjs redis
exit $status
