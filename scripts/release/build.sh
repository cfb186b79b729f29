#!/usr/bin/env bash
# Extracts a release into an empty directory and builds one of its projects, for the tests that upgrade from that release.
#   scripts/release/build.sh COMMIT DIRECTORY PROJECT
# An earlier release targets .NET 10. It's built with this repository's SDK, runs on its runtime, and has the same output paths.
set -euo pipefail
. "$(dirname "$0")/../prerequisites.sh"

need_dotnet
git -C "$repository" archive "$1" | tar --extract --directory "$2"
cp "$repository/global.json" "$2"
build "$2/$3" -property:RollForward=Major -property:RunAnalyzers=false -property:TreatWarningsAsErrors=false -property:WarningLevel=0
find "$2" -path '*/bin/Release/net10.0' -type d -execdir ln -s net10.0 net11.0 \;
