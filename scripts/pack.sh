#!/usr/bin/env bash
# Builds the NuGet packages into a directory with packages.proj, and leaves no build server running.
#   scripts/pack.sh DIRECTORY [VERSION]    VERSION defaults to the version in Directory.Build.props
set -euo pipefail
repository=$(cd "$(dirname "$0")/.." && pwd)
. "$repository/scripts/prerequisites.sh"
[ $# -ge 1 ] || fail 'pack.sh: specify an output directory, for example: scripts/pack.sh ~/redis-packages'
need_dotnet

mkdir -p "$1"
folder=$(cd "$1" && pwd)
cd "$repository"
dotnet pack scripts/packages.proj -o "$folder" ${2:+"-p:Version=$2"} --disable-build-servers --verbosity quiet -nologo
printf 'The packages are in %s\n' "$folder"
