# Collects the results of the scenarios and prints them as a Markdown table.

# shellcheck disable=SC2059 # The rows and the header share one format.

rows=() failures=0
row_format='| %-16s | %-14s | %-6s | %8s | %12s | %6s | %4s | %10s | %17s | %s |\n'

# add_result SCENARIO STATUS SECONDS: adds a row for the current topology.
add_result() {
  local result=passed writes=(- - - - -) notes=
  [ "$2" = 0 ] || { result=FAILED && failures=$((failures + 1)); }
  if [ "$2" = 0 ]; then record passed 1; else record failed "kubernetes: $1 $topology"; fi
  [ ! -s "$work/writes" ] || read -ra writes < <(sed 's/[a-z]*=//g' "$work/writes")
  [ ! -e "$work/notes" ] || notes=$(paste -sd ';' "$work/notes" | sed 's/;/; /g')
  rows+=("$(printf "$row_format" "$1" "$topology" $result "$3" "${writes[@]}" "$notes")")
}

# Prints the table. Fails if a scenario failed or none ran.
print_results() {
  [ ${#rows[@]} -gt 0 ] || { echo 'No scenario finished. Check that the scenarios apply to the selected topologies.' >&2 && return 1; }
  printf "\n$row_format" Scenario Topology Result 'Time (s)' Acknowledged Failed Lost Duplicated 'Longest pause (s)' Notes
  printf "$row_format" --- --- --- ---: ---: ---: ---: ---: ---: ---
  printf '%s\n' "${rows[@]}"
  [ $failures = 0 ]
}
