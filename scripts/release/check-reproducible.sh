#!/usr/bin/env bash
# Builds this commit again in another directory, and checks that every file in the release's packages is identical.
set -euo pipefail
. "$(dirname "$0")/common.sh"
need_built packages
install unzip unzip
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# The packages record the remote and the branch, so the second build needs the same ones.
git -c advice.detachedHead=false clone --quiet . "$work/source"
git -C "$work/source" remote set-url origin "$(git remote get-url origin)"
git symbolic-ref --quiet HEAD >/dev/null || git -C "$work/source" checkout --quiet --detach
"$work/source/scripts/pack.sh" "$work/packages"

# unpack PACKAGE_DIRECTORY DESTINATION: omits the archive's own metadata, to which NuGet can give a random name.
unpack() {
  local package
  mkdir "$2"
  for package in "$1"/*; do unzip -q "$package" -x '_rels/*' '*.psmdcp' -d "$2/${package##*/}"; done
}

unpack "$output/packages" "$work/release"
unpack "$work/packages" "$work/rebuilt"
diff --recursive --brief "$work/release" "$work/rebuilt" ||
  fail "The packages aren't reproducible. Look for uncommitted changes, or for a path or a timestamp in the files above."
echo 'A second build produced identical files.'
