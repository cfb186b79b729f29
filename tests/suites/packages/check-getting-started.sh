#!/usr/bin/env bash
# Follows the getting started tutorial in a temporary directory, using the code blocks on the page in order:
#   - An sh block is run.
#   - A text block is an excerpt from the output of the previous sh block. Numbers and line breaks can differ, and '...' matches any text.
#   - A diff block edits a file, and any other block creates one. The line that introduces it must end with `PATH` and a colon.
# Only the tutorial's directory and the dashboard's port are replaced.
#   tests/suites/packages/check-getting-started.sh [PAGE]      the default is docs/getting-started.md
set -euo pipefail
page=$(realpath "${1:-$(dirname "$0")/../../../docs/getting-started.md}")
cd "$(dirname "$0")/../../.."
. scripts/prerequisites.sh
need_dotnet
install redis-server redis-server

# Don't leave build servers running after the check.
export MSBUILDDISABLENODEREUSE=1 UseSharedCompilation=false

work=$(mktemp -d)
tutorial=$work/redis-tutorial
trap 'rm -rf "$work"' EXIT

output= drill_statuses=()
fail_with_output() { fail "$output"$'\n'"Getting started: failed: $*"; }

# free_port RANGE: prints an unused port in the range.
free_port() {
  local port
  for port in $(shuf --input-range "$1" --head-count 100); do
    (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null || break
  done
  printf '%s' "$port"
}

# Switches to a private NuGet package directory, so that cached copies of this repository's packages are never used. Third-party packages
# are linked from the shared directory to avoid downloading them again.
isolate_packages() {
  local shared=${NUGET_PACKAGES:-$HOME/.nuget/packages} package
  export NUGET_PACKAGES=$work/nuget
  mkdir "$NUGET_PACKAGES"
  ln -s "$shared"/* "$NUGET_PACKAGES"
  for package in "$tutorial"/packages/*.nupkg; do
    package=$(basename "${package,,}")
    rm -f "$NUGET_PACKAGES/${package%%.[0-9]*}"
  done
}

# run_commands COMMANDS: runs the commands, sets $output, and keeps any change of directory. Only a drill may fail.
run_commands() {
  local status=0
  [[ $1 != dotnet* || -d $work/nuget ]] || isolate_packages
  timeout 600 bash -ec "trap 'pwd >&3' EXIT; $1" >"$work/output" 2>&1 3>"$work/pwd" || status=$?
  output=$(<"$work/output")
  if [[ $1 = *--drill* ]]; then drill_statuses+=("$status"); elif [ $status != 0 ]; then fail_with_output "$1"; fi
  cd "$(<"$work/pwd")"
}

# Prints its argument on one line, with a placeholder for each number or duration.
normalize() { tr -s ' \n' ' ' <<<"$1" | sed -E 's/[0-9]+([.,][0-9]+)*( m?s\b)?/N/g; s/^ | $//g'; }

expect_output() {
  local pattern
  pattern=$(normalize "$1" | sed 's/[][?*\\]/\\&/g; s/ \?\.\.\. \?/*/g')
  # shellcheck disable=SC2053 # The right side is a pattern.
  [[ $(normalize "$output") == *$pattern* ]] || fail_with_output "the output above doesn't contain:"$'\n'"$1"
}

# edit_file PATH DIFF
edit_file() {
  local contents before after
  contents=$(<"$1") before=$(sed -n 's/^[ -]//p' <<<"$2") after=$(sed -n 's/^[ +]//p' <<<"$2")
  [[ -n $before && $contents = *"$before"* ]] || fail_with_output "$1 doesn't contain '$before'."
  printf '%s\n' "${contents/"$before"/"$after"}" >"$1"
}

# run_block LANGUAGE INTRODUCTION TEXT
run_block() {
  local language=$1 introduction=$2 text=$3
  case $language in
    sh) run_commands "$text" ;;
    text) expect_output "$text" ;;
    *)
      [[ $introduction =~ \`([^\`]+)\`:$ ]] || fail_with_output "there is no file name at the end of '$introduction'."
      [ "$PWD" = "$tutorial" ] || fail_with_output "the current directory is $PWD instead of the tutorial's directory."
      local file=${BASH_REMATCH[1]}
      if [ "$language" = diff ]; then edit_file "$file" "$text"; else printf '%s\n' "$text" >"$file"; fi
      ;;
  esac
}

# Use a port above those of the topologies and of Linux's outgoing connections, because other tests may be running.
dashboard_port=$(free_port 63000-64999)
mapfile -t lines < <(sed -e "s|~/redis-tutorial|$tutorial|g" -e "s|localhost:15080|localhost:$dashboard_port|g" "$page")

language= introduction= text=
for line in "${lines[@]}"; do
  if [ -z "$language" ]; then
    case $line in
      '```'?*) language=${line#'```'} text= ;;
      ?*) introduction=$line ;;
    esac
  elif [ "$line" = '```' ]; then
    run_block "$language" "$introduction" "${text%$'\n'}"
    language=
  else
    text+=$line$'\n'
  fi
done

[ "${drill_statuses[*]}" = '1 0 0' ] ||
  fail_with_output "expected a finding and two passes (exit codes 1 0 0), but the drills exited with: ${drill_statuses[*]}"
takeover=$(grep -rhoE -m 1 --include='drill-*.json' 'cache-[0-9]+ took over' AppHost) ||
  fail_with_output 'no report shows that a replica took over from the crashed primary.'
printf 'Getting started: passed in %d s (a finding, its fix, and a crash after which %s)\n' $SECONDS "${takeover%%$'\n'*}"
