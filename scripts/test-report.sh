#!/usr/bin/env bash
# Builds the report that ./test prints at the end of a run. report.sh describes the format of its lines.
#   test-report.sh tests PROJECT EXIT_CODE TRX_FILE LOG_FILE   prints the report lines for one test project
#   test-report.sh build ERROR_LOG                             prints a report line for each project that failed to build
#   test-report.sh summary                                     summarizes standard input; fails if a test failed or none passed
set -uo pipefail

# The maximum number of failures that the summary lists.
max_listed_failures=50

# The maximum length of an error message in the summary. A longer message is cut after a word.
max_message_length=800

# Decodes XML attribute values. Line breaks and tabs become spaces, so that each value stays on one line.
decode_xml() { sed "s/&quot;/\"/g; s/&apos;/'/g; s/&lt;/</g; s/&gt;/>/g; s/&#x[9AD];/ /g; s/&amp;/\&/g"; }

# list_tests TRX_FILE OUTCOMES: prints the name and the first message of each test with one of the outcomes, separated by a tab.
# A quotation mark in an attribute value is always escaped, so a test name can't be mistaken for the outcome attribute.
list_tests() {
  [ ! -f "$1" ] || awk -v outcome=" outcome=\"($2)\"" -v limit=$max_message_length '
    function flush() {
      gsub(/[ \t\r]+/, " ", message); gsub(/^ | $/, "", message)
      if (length(message) > limit) { message = substr(message, 1, limit); sub(/[^ ]*$/, "...", message) }
      if (name != "") print name (message == "" ? "" : "\t" message)
      name = message = in_message = ""
    }
    /^ *<UnitTestResult / { flush(); if ($0 ~ outcome) { name = $0; sub(/.* testName="/, "", name); sub(/".*/, "", name) } }
    name != "" && sub(/.*<Message>/, "") { in_message = 1 }
    in_message { is_last = sub(/<\/Message>.*/, ""); message = message " " $0; if (is_last) flush() }
    /<\/Results>/ { flush() }
    END { flush() }' "$1" | decode_xml | sort
}

# Prints the tests that were running when the test host crashed or was killed, as listed by the blame collector.
running_tests() { sed -n '/^The tests\{0,1\} running when the crash occurred/,/^$/ { /^The test/d; /./p; }' "$1"; }

list_failures() {
  local project=$1 exit_code=$2 log=$4 tests problem test
  tests=$(list_tests "$3" 'Failed|Error|Timeout|Aborted')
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

report_tests() {
  local passed
  passed=$(sed -n 's/.*<Counters.* passed="\([0-9]*\)".*/\1/p' "$3" 2>/dev/null)
  printf 'passed %s\n' "${passed:-0}"
  list_tests "$3" NotExecuted | awk -F '\t' '{ print "skipped " $2 "\t" $1 }'
  list_failures "$@" | sed 's/^/failed /'
}

report_build() {
  local projects
  projects=$(grep -sao '[^/]*\.csproj' "$1" | sort -u)
  printf '%s\n' "${projects:-aspire.sln}" | sed 's/.*/failed &: the build failed/'
}

report_summary() {
  awk -v limit=$max_listed_failures '
    { text = substr($0, length($1) + 2) }
    $1 == "passed" { passed += $2 }
    $1 == "failed" && ++failed <= limit { sub(/\t/, "\n    ", text); failures = failures "  " text "\n" }
    $1 == "skipped" {
      split(text, part, "\t")
      if (!(part[1] in skipped)) reasons[++count] = part[1]
      skipped[part[1]] = skipped[part[1]] "  " part[2] "\n"
    }
    END {
      for (i = 1; i <= count; i++) printf "Skipped: %s\n%s", reasons[i], skipped[reasons[i]]
      if (failed) printf "Failed:\n%s", failures
      if (failed > limit) print "  ... and " failed - limit " more"
      printf "%d passed, %d failed\n", passed, failed
      exit (failed > 0 || passed == 0)
    }'
}

case ${1-} in
  tests | build | summary) "report_$1" "${@:2}" ;;
  *) echo 'Usage: test-report.sh tests|build|summary ARGUMENT... (see the top of the script)' >&2 && exit 2 ;;
esac
