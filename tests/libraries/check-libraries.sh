#!/usr/bin/env bash
# Uses libraries that keep something in Redis, as their own documentation shows, against a RaftNode server and against a Raft group whose leader is
# killed meanwhile. Prints a table, and 'N passed, N failed' at last.
#   tests/libraries/check-libraries.sh [NAME...]      all of them unless named
set -euo pipefail
cd "$(dirname "$0")"
. ../../scripts/prerequisites.sh

need_dotnet
install npm nodejs npm
install redis-cli redis-tools
/usr/bin/python3 -c "import celery, redis" 2>/dev/null || install "the Python package celery" python3-celery python3-redis
(cd node && npm ci --ignore-scripts --no-audit --no-fund >/dev/null)
build "$PWD/Libraries"

# The packages of Debian are those of its own Python.
PATH=/usr/bin:$PATH dotnet Libraries/bin/Release/net10.0/Libraries.dll "$PWD" "$@"
