#!/usr/bin/env bash
# Checks that the PublicAPI files still list every public member of a release. The build checks that those files match the code.
#   scripts/release/check-api.sh [COMMIT]    the default is the latest release
set -euo pipefail
. "$(dirname "$0")/common.sh"

# Prints the members that remain after applying the *REMOVED* entries.
remaining_members() {
  api_members | awk 'sub(/^\*REMOVED\*/, "") { removed[$0]; next } { listed[$0] } END { for (m in listed) if (!(m in removed)) print m }' |
    api_members
}

release=${1:-$(scripts/release/latest.sh)} status=0
files=$(git ls-tree -r --name-only "$release" | grep '/PublicAPI\.Shipped\.txt$') || fail "$release isn't a commit with PublicAPI files."
for file in $files; do
  project=${file%/*}
  released=$(git grep -h '' "$release" -- "$project/PublicAPI.*.txt" | remaining_members)
  missing=$(LC_ALL=C comm -23 <(echo "$released") <(grep -h '' "$project"/PublicAPI.*.txt | remaining_members))
  if [ -z "$missing" ]; then
    echo "$project has all $(wc -l <<<"$released") public members of $release."
  else
    printf '%s is missing these public members of %s. Restore them:\n%s\n' "$project" "$release" "$missing" >&2
    status=1
  fi
done
exit $status
