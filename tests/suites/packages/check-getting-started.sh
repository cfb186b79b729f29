#!/usr/bin/env bash
# Follows the getting started tutorial in a temporary directory, using the code blocks on the page in order:
#   - An sh block is run. The block that starts the AppHost runs in the background.
#   - A text block is the expected output of the previous sh block. Port numbers can differ, and '...' matches any text.
#   - Any other block is saved as a file. The line that introduces it must end with the path in backticks and a colon.
# Only the tutorial's directory and ports are replaced. The dashboard steps aren't tested.
#   tests/suites/packages/check-getting-started.sh [PAGE]      the default is docs/getting-started.md
set -euo pipefail
page=$(realpath "${1:-$(dirname "$0")/../../../docs/getting-started.md}")
cd "$(dirname "$0")/../../.."
. scripts/prerequisites.sh
need_dotnet
install curl curl

# Don't leave build servers running after the check.
export MSBUILDDISABLENODEREUSE=1 UseSharedCompilation=false

work=$(mktemp -d)
tutorial=$work/redis-tutorial
apphost=

stop_apphost() {
  [ -z "$apphost" ] || { kill "$apphost" 2>/dev/null && wait "$apphost" || true; }
  apphost=
}
trap 'stop_apphost; rm -rf "$work"' EXIT

fail_with_log() {
  [ ! -f "$work/log" ] || tail -n 30 "$work/log" >&2
  fail "Getting started: failed: $*"
}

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

# start_apphost COMMAND: runs the command in the background and waits until the API responds.
start_apphost() {
  isolate_packages
  bash -c "exec $1" >"$work/log" 2>&1 &
  apphost=$!
  local deadline=$((SECONDS + 300))
  until curl --silent --max-time 2 --output /dev/null "http://localhost:$api_port/"; do
    kill -0 "$apphost" 2>/dev/null || fail_with_log 'the AppHost exited.'
    [ $SECONDS -lt $deadline ] || fail_with_log 'timed out waiting for the API.'
    sleep 0.2
  done
}

# Replaces 'kill' in the tutorial's commands, so that a mistake on the page can't kill an unrelated process.
kill_node() {
  grep --quiet --fixed-strings "$tutorial" "/proc/${!#}/cmdline" || fail "'${!#}' is not the ID of one of the tutorial's processes."
  builtin kill "$@"
}

# run_commands COMMANDS: runs the commands once, sets $output, and keeps any change of directory.
run_commands() {
  export -f kill_node fail
  tutorial=$tutorial timeout 600 bash -ec "kill() { kill_node \"\$@\"; }; $1"$'\npwd >&3' >"$work/output" 2>"$work/errors" 3>"$work/pwd" ||
    fail_with_log "$1"$'\n'"$(cat "$work/output" "$work/errors")"
  output=$(<"$work/output")
  cd "$(<"$work/pwd")"
}

# Prints standard input with the port of each node address replaced by a placeholder.
mask_ports() { sed -E 's/(127\.0\.0\.1):[0-9]+/\1:PORT/g'; }

# expect_output TEXT: compares the output of the last sh block with the text.
expect_output() {
  local pattern
  pattern=$(mask_ports <<<"$1")
  # shellcheck disable=SC2053 # The right side is a pattern.
  [[ $(mask_ports <<<"$output") == ${pattern//.../*} ]] || fail_with_log "expected:"$'\n'"$1"$'\nbut the output was:\n'"$output"
}

# The node that acknowledged the last write before the kill, and the one that acknowledged the last write after it.
old_leader= new_leader=
is_killed=no is_read_after_kill=no output= is_apphost_output=no

# run_block LANGUAGE INTRODUCTION TEXT
run_block() {
  local language=$1 introduction=$2 text=$3
  case $language in
    sh)
      if [[ $text == 'dotnet run'* ]]; then
        start_apphost "$text"
        output=$(<"$work/log") is_apphost_output=yes
        return
      fi
      run_commands "$text"
      is_apphost_output=no
      [[ $text != kill* ]] || is_killed=yes
      if [[ $output =~ Written\ to\ ([0-9.:]+) ]]; then
        if [ $is_killed = yes ]; then new_leader=${BASH_REMATCH[1]}; else old_leader=${BASH_REMATCH[1]}; fi
      fi
      if [ $is_killed = yes ] && grep --quiet --line-regexp hello <<<"$output"; then is_read_after_kill=yes; fi
      ;;
    text)
      # The page shows only part of the AppHost's output.
      [ $is_apphost_output = no ] || text="...$text..."
      expect_output "$text"
      ;;
    *)
      [[ $introduction =~ \`([^\`]+)\`:$ ]] || fail_with_log "there is no file name at the end of '$introduction'."
      [ "$PWD" = "$tutorial" ] || fail_with_log "the current directory is $PWD instead of the tutorial's directory."
      local file=${BASH_REMATCH[1]}
      [ ! -f "$file" ] || [ "$(<"$file")" = "${text/.RunAsRaft()/}" ] || fail_with_log "the new $file changes more than one call."
      printf '%s\n' "$text" >"$file"
      ;;
  esac
}

# Use ports above those of the topologies and of Linux's outgoing connections, because other tests may be running.
api_port=$(free_port 61000-62999)
dashboard_port=$(free_port 63000-64999)
mapfile -t lines < <(sed -e "s|~/redis-tutorial|$tutorial|g" -e "s|localhost:5080|localhost:$api_port|g" \
  -e "s|localhost:15080|localhost:$dashboard_port|g" "$page")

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

[ -n "$old_leader" ] && [ -n "$new_leader" ] || fail_with_log 'the tutorial must write a value before and after it kills the leader.'
[ "$old_leader" != "$new_leader" ] || fail_with_log "the leader is still $old_leader."
[ $is_read_after_kill = yes ] || fail_with_log 'the value was not read after the failover.'
stop_apphost
printf 'Getting started: passed in %d s (the leader changed from %s to %s)\n' $SECONDS "$old_leader" "$new_leader"
