#!/usr/bin/env bash
# Runs the tests of one built project for ./test. The output is printed when the run ends, because projects run in parallel.
#   scripts/test-project.sh RESULTS_DIRECTORY PROJECT_DIRECTORY [DOTNET_TEST_OPTION...]
# Writes NAME.log and NAME.trx to the results directory, and adds the results to the report (see report.sh).
set -uo pipefail
results=$1 project=$2 name=$(basename "$2")

# Most test code runs only a few times, so profiling and recompiling it costs more time than the optimized code saves.
export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=400
# Disable thread pool spinning, which takes CPU time away from the servers under test.
export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0

# Use a private TMPDIR, because some tests count the temporary directories that a run leaves behind.
TMPDIR=$(mktemp -d)
export TMPDIR
trap 'rm -rf "$TMPDIR"' EXIT
chmod 1777 "$TMPDIR"

# In projects that start Aspire's orchestrator, the build records its path in the assembly metadata.
TEST_ORCHESTRATOR=$(sed -n 's/.*"dcpclipath", "\(.*\)".*/\1/p' "$project/obj/Release/net11.0/$name.AssemblyInfo.cs")
if [ -n "$TEST_ORCHESTRATOR" ]; then
  export TEST_ORCHESTRATOR TEST_ORCHESTRATOR_TLS=$TMPDIR/orchestrator DcpPublisher__CliPath=$PWD/scripts/orchestrator.sh
  openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=localhost -addext subjectAltName=DNS:localhost,IP:127.0.0.1,IP:::1 \
    -out "$TEST_ORCHESTRATOR_TLS.crt" -keyout "$TEST_ORCHESTRATOR_TLS.key" 2>"$TMPDIR/errors" || { cat "$TMPDIR/errors"; exit 1; }
fi

# If no test starts or finishes for this long, the run is treated as hung and is killed. The log lists the tests that were running.
hang_limit=10min

env --unset=TEST_REPORT dotnet test "$project/bin/Release/net11.0/$name.dll" --nologo --results-directory "$results" \
  "--Blame:CollectHangDump;HangDumpType=None;TestTimeout=$hang_limit" \
  --logger 'console;verbosity=minimal' --logger "trx;LogFileName=$name.trx" "${@:3}" >"$results/$name.log" 2>&1
status=$?
printf '\n== %s\n%s\n' "$name" "$(grep -avE 'Sequence file will not be generated|\[SKIP\]$|^  Skipped ' "$results/$name.log")"

scripts/test-report.sh tests "$name" $status "$results/$name.trx" "$results/$name.log" >>"${TEST_REPORT:-/dev/null}"
exit $status
