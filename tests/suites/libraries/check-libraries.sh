#!/usr/bin/env bash
# Tests third-party libraries that store data in Redis, each used as its documentation describes. Each runs against a standalone RaftNode
# and against a Raft group whose leader is killed during the test. Prints a table of results, followed by 'N passed, N failed'.
#   ./test --suite=libraries [NAME...]      the default is all libraries
set -euo pipefail
cd "$(dirname "$0")"
. ../../../scripts/prerequisites.sh

need_dotnet
need_node
install redis-cli redis-tools
/usr/bin/python3 -c "import celery, redis" 2>/dev/null || install "the Python package celery" python3-celery python3-redis
(cd node && npm ci --ignore-scripts --no-audit --no-fund >/dev/null)
build "$PWD/Libraries"

# Put the system Python first on the PATH, because Debian's Python packages are installed for that interpreter.
PATH=/usr/bin:$PATH dotnet Libraries/bin/Release/net11.0/Libraries.dll "$PWD" "$@"
