# Functions that collect the results of tests, checks and suites into one report. Source this file after prerequisites.sh.
# The report is the file that TEST_REPORT names. Each line is 'passed COUNT', 'failed NAME[<tab>MESSAGE]' or 'skipped REASON<tab>NAME'.

has_failed=no

record() { printf '%s\n' "$*" >>"${TEST_REPORT:-/dev/null}"; }

# skip REASON NAME...
skip() {
  local name
  for name in "${@:2}"; do record skipped "$1"$'\t'"$name"; done
}

# check COMMAND...: runs a command, which counts as one test unless it records results of its own.
check() {
  local report status=0
  report=$(mktemp)
  TEST_REPORT=$report "$@" || status=$?
  [ $status -ne 0 ] || [ -s "$report" ] || record passed 1
  [ $status -eq 0 ] || grep -q '^failed ' "$report" || record failed "$*"
  [ ! -s "$report" ] || record "$(<"$report")"
  rm "$report"
  [ $status -eq 0 ] || has_failed=yes
  # Stop after Ctrl+C, even if the command handled the signal.
  [ $status -ne 130 ] || exit 130
}

no_check_failed() { [ $has_failed = no ]; }

# with_report COMMAND...: runs a command and then prints the report, unless the caller is collecting a report itself.
with_report() {
  [ -z "${TEST_REPORT-}" ] || { "$@" && "$repository/scripts/test-report.sh" summary <"$TEST_REPORT" >/dev/null; return; }
  TEST_REPORT=$(mktemp)
  export TEST_REPORT
  trap 'rm -f "$TEST_REPORT"' EXIT
  # The subshell ensures that the report is printed even if the command exits early.
  ("$@") || grep -q '^failed ' "$TEST_REPORT" || record failed 'The run stopped early. See the error above.'
  printf '\n'
  "$repository/scripts/test-report.sh" summary <"$TEST_REPORT"
}
