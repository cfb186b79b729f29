#!/usr/bin/env bash
# Moves the entries of each PublicAPI.Unshipped.txt file to PublicAPI.Shipped.txt. Commit the result before you tag a release.
set -euo pipefail
. "$(dirname "$0")/common.sh"

scripts/release/check-api.sh
for unshipped in */PublicAPI.Unshipped.txt; do
  [ -n "$(api_members <"$unshipped")" ] || continue
  shipped=${unshipped/Unshipped/Shipped}
  members=$(grep -h '' "$shipped" "$unshipped" | remaining_members)
  printf '#nullable enable\n%s\n' "$members" >"$shipped"
  printf '#nullable enable\n' >"$unshipped"
  echo "Updated $shipped."
done
