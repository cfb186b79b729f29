#!/usr/bin/env bash
# Prints the tag or commit of the latest stable release before this commit. The upgrade tests and the API check compare against it.
set -euo pipefail
. "$(dirname "$0")/common.sh"

# Version 0.7.0, the last release that has no tag.
untagged_release=f6f23510

release=$(git describe --tags --abbrev=0 --match 'v[0-9]*' --exclude '*-*' HEAD^ 2>/dev/null) || release=$untagged_release
git cat-file -e "$release^{commit}" 2>/dev/null || fail "This clone doesn't have the latest release. Run 'git fetch --unshallow --tags'."
echo "$release"
