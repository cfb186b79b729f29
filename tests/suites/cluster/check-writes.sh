#!/usr/bin/env bash
# Injects faults into a Cluster in an AppHost while RedisLib and StackExchange.Redis write, and then verifies every acknowledged write.
#
#   tests/suites/cluster/check-writes.sh [ROUNDS] [FAULTS] [TLS]
#
#   ROUNDS  the number of faults to inject; 200 by default
#   FAULTS  a comma-separated list that the rounds cycle through: failover, restart and kill; failover,restart by default
#   TLS     automatic (the default, with a developer certificate), on (WithTls) or off
#
# The check fails if a write is missing. Writes lost in a kill are only reported, because Cluster replication is asynchronous.
# Build tests/Hosting.Tests in Release first.
set -uo pipefail
cd "$(dirname "$0")/../../.." || exit 2
export CLUSTER_TRIAL_ROUNDS=${1:-200} CLUSTER_TRIAL_FAULTS=${2:-failover,restart} CLUSTER_TRIAL_TLS=${3:-automatic}
results=$(mktemp -d)
trap 'rm -rf "$results"' EXIT

# The whole trial is one test, so it needs a longer hang limit than usual.
HANG_LIMIT=$((10 + CLUSTER_TRIAL_ROUNDS))min scripts/test-project.sh "$results" tests/Hosting.Tests --filter ClusterWriteTrialTests
grep -oE 'round [0-9]+, [a-z]+: [0-9]+ acknowledged[^<"]*' "$results/Hosting.Tests.trx" | sort -u -k2,2n
[ "$(cat "$results/Hosting.Tests.counts")" = '1 0' ]
