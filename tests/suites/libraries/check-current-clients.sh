#!/usr/bin/env bash
# Checks features that current clients enable only for a server that reports a recent version: the newer commands of StackExchange.Redis 3,
# and the client-side cache of redis-py. Each runs against a standalone RaftNode and against a Raft group whose leader is killed.
#   ./test --suite=libraries current-clients
# Debian's redis-py is too old. Unless python3 has redis-py 5.1 or later, micromamba installs it from conda-forge.
set -euo pipefail
cd "$(dirname "$0")"
. ../../../scripts/prerequisites.sh

need_dotnet
if ! python3 -c "import redis.cache" 2>/dev/null; then
  has micromamba || fail "redis-py 5.1 or later is missing: install it for python3, or install micromamba, and try again."
  environment=$repository/artifacts/redis-py
  [ -d "$environment" ] || micromamba create --quiet --yes --prefix "$environment" --channel conda-forge redis-py
  PATH=$environment/bin:$PATH
fi

build "$PWD/Libraries"
dotnet Libraries/bin/Release/net11.0/Libraries.dll "$PWD/python/_client_side_cache.py" StackExchange.Redis redis-py
