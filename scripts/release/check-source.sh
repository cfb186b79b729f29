#!/usr/bin/env bash
# Checks that this commit can be released with a tag. The tag doesn't have to exist yet.
#   scripts/release/check-source.sh TAG
set -euo pipefail
. "$(dirname "$0")/common.sh"

[ $# -eq 1 ] || fail "Specify the tag, for example: scripts/release/check-source.sh v$version"
[ "$1" = "v$version" ] || fail "The tag $1 doesn't match the version in Directory.Build.props. Use v$version, or change the version."
if tagged=$(git rev-parse --quiet --verify "refs/tags/$1^{commit}"); then
  [ "$tagged" = "$(git rev-parse HEAD)" ] || fail "The tag $1 is on another commit. Check it out, or raise the version."
fi
[ -z "$(git status --porcelain)" ] || fail 'The working tree has changes. Commit or remove them.'

scripts/release/check-api.sh
for file in */PublicAPI.Unshipped.txt; do
  [ -z "$(api_members <"$file")" ] || fail "$file has entries. Run scripts/release/ship-api.sh, commit the result, and tag that commit."
done

# Packing skips the analyzers, one of which compares the PublicAPI files with the code.
need_dotnet
for file in */PublicAPI.Shipped.txt; do build "${file%/*}"; done
echo "This commit can be released as $1."
