#!/usr/bin/env bash
# Builds the packages and their symbol packages into artifacts/release/packages, and checks their symbols and Source Link.
# Source Link takes its URLs from the Git remote 'origin', which must be on a host that it supports, such as GitHub.
set -euo pipefail
. "$(dirname "$0")/common.sh"

rm -rf "$output"/packages{,.tested}
scripts/pack.sh "$output/packages"
diff <(printf '%s\n' "${packages[@]/%/.$version.nupkg}" "${packages[@]/%/.$version.snupkg}" | sort) <(ls "$output/packages") ||
  fail 'The files differ from the list of packages in scripts/release/common.sh. Update that list or scripts/packages.proj.'
dotnet run --file scripts/release/check-symbols.cs --disable-build-servers -- "$output/packages" "$(git rev-parse HEAD)"
