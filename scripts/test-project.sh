#!/usr/bin/env bash
# Runs the tests of one built project for ./test: test-project.sh RESULTS_FOLDER PROJECT_FOLDER [OPTION_OF_DOTNET_TEST...]
# The output comes in one piece, since another project runs meanwhile. RESULTS_FOLDER/NAME.counts gets 'PASSED FAILED'.
set -uo pipefail
results=$1 project=$2 name=$(basename "$2")

# Some tests count the temporary folders that a run leaves.
TMPDIR=$(mktemp -d)
export TMPDIR
trap 'rm -rf "$TMPDIR"' EXIT
chmod 1777 "$TMPDIR"

# The build names the orchestrator in those projects that start it themselves.
TEST_ORCHESTRATOR=$(sed -n 's/.*"dcpclipath", "\(.*\)".*/\1/p' "$project/obj/Release/net10.0/$name.AssemblyInfo.cs")
if [ -n "$TEST_ORCHESTRATOR" ]; then
  export TEST_ORCHESTRATOR TEST_ORCHESTRATOR_TLS=$TMPDIR/orchestrator DcpPublisher__CliPath=$PWD/scripts/orchestrator.sh
  openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=localhost -addext subjectAltName=DNS:localhost,IP:127.0.0.1,IP:::1 \
    -out "$TEST_ORCHESTRATOR_TLS.crt" -keyout "$TEST_ORCHESTRATOR_TLS.key" 2>"$TMPDIR/errors" || { cat "$TMPDIR/errors"; exit 1; }
fi

# A run in which no test begins or ends for so long hangs: it is ended without a dump, and its log names a running test.
hang_limit=${HANG_LIMIT:-10min}

dotnet test "$project/bin/Release/net10.0/$name.dll" --nologo "${@:3}" --results-directory "$results" \
  "--Blame:CollectHangDump;HangDumpType=None;TestTimeout=$hang_limit" \
  --logger 'console;verbosity=minimal' --logger "trx;LogFileName=$name.trx" >"$results/$name.log" 2>&1
status=$?
printf '\n== %s\n%s\n' "$name" "$(grep -av 'Sequence file will not be generated' "$results/$name.log")"

scripts/test-report.sh tests "$name" $status "$results/$name.trx" "$results/$name.log" >"$results/$name.failures"

count() { sed -n "s/.*<Counters.* $1=\"\([0-9]*\)\".*/\1/p" "$results/$name.trx" 2>/dev/null; }
passed=$(count passed) failed=$(count failed)
# A run that broke off without counting a failed test is a failure too.
[ $status -ne 0 ] && [ "${failed:-0}" -eq 0 ] && failed=1
printf '%s %s\n' "${passed:-0}" "${failed:-0}" >"$results/$name.counts"
