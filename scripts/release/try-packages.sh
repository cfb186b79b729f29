#!/usr/bin/env bash
# Installs the release's packages into new solutions, and runs them with the checks of the packages suite.
#   scripts/release/try-packages.sh [ASPIRE_VERSION...]    the default is all supported versions
set -euo pipefail
. "$(dirname "$0")/common.sh"
need_built packages

rm -f "$output/packages.tested"
PACKAGE_DIRECTORY=$output/packages PACKAGE_VERSION=$version tests/suites/packages/check-packages.sh "$@"
checksums packages >"$output/packages.tested"
