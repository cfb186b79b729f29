#!/usr/bin/env bash
# Builds the report that ./test prints at the end of a run.
#   test-report.sh tests PROJECT EXIT_CODE TRX_FILE LOG_FILE   prints the failures of one test project, one per line
#   test-report.sh build ERROR_LOG                             prints the projects that failed to build, one per line
#   test-report.sh summary PASSED FAILED                       prints the failures from standard input, and then the totals
set -uo pipefail

# The maximum number of failures that the summary lists.
max_listed_failures=50

# Decodes XML attribute values. Line breaks and tabs become spaces, so that each value stays on one line.
decode_xml() { sed "s/&quot;/\"/g; s/&apos;/'/g; s/&lt;/</g; s/&gt;/>/g; s/&#x[9AD];/ /g; s/&amp;/\&/g"; }

# A quotation mark in an attribute value is always escaped, so a test name can't be mistaken for the outcome attribute.
failed_tests() {
  [ ! -f "$1" ] || sed -En 's/^ *<UnitTestResult .*testName="([^"]*)".* outcome="(Failed|Error|Timeout|Aborted)".*/\1/p' "$1" | decode_xml | sort
}

# Prints the tests that were running when the test host crashed or was killed, as listed by the blame collector.
running_tests() { sed -n '/^The tests\{0,1\} running when the crash occurred/,/^$/ { /^The test/d; /./p; }' "$1"; }

report_tests() {
  local project=$1 exit_code=$2 log=$4 tests problem test
  tests=$(failed_tests "$3")
  [ -z "$tests" ] || printf '%s\n' "$tests"
  [ "$exit_code" -ne 0 ] || return 0

  if grep -qa 'The specified inactivity time of' "$log"; then
    problem='the test run hung'
  elif grep -qa '^The active test run was aborted' "$log"; then
    problem='the test host crashed'
  else
    [ -n "$tests" ] || printf '%s: dotnet test exited with code %s\n' "$project" "$exit_code"
    return 0
  fi
  printf '%s: %s\n' "$project" "$problem"
  running_tests "$log" | while IFS= read -r test; do printf '%s (did not finish)\n' "$test"; done
}

report_build() {
  local projects
  projects=$(grep -sao '[^/]*\.csproj' "$1" | sort -u)
  printf '%s\n' "${projects:-aspire.sln}" | sed 's/$/: the build failed/'
}

report_summary() {
  awk -v limit=$max_listed_failures '
    NR == 1 { print "Failed:" }
    NR <= limit { print "  " $0 }
    END { if (NR > limit) print "  ... and " NR - limit " more" }'
  printf '%s passed, %s failed\n' "$1" "$2"
}

case ${1-} in
  tests | build | summary) "report_$1" "${@:2}" ;;
  *) echo 'Usage: test-report.sh tests|build|summary ARGUMENT... (see the top of the script)' >&2 && exit 2 ;;
esac
