#!/usr/bin/env bash
# Builds the NuGet packages into a directory. This is always a clean build, so that no stale output ends up in a package.
#   scripts/pack.sh DIRECTORY [VERSION]    VERSION defaults to the version in Directory.Build.props
set -euo pipefail
repository=$(cd "$(dirname "$0")/.." && pwd)
. "$repository/scripts/prerequisites.sh"
[ $# -ge 1 ] || fail 'pack.sh: specify an output directory, for example: scripts/pack.sh ~/redis-packages'
need_dotnet

mkdir -p "$1"
folder=$(cd "$1" && pwd)
# Skip the analyzers, which already run in regular builds. Omit XML documentation from the tool package; the library packages keep theirs.
properties=(-p:ContinuousIntegrationBuild=true -p:RunAnalyzers=false -p:PublishDocumentationFiles=false -nodeReuse:false -p:UseSharedCompilation=false)
[ $# -lt 2 ] || properties+=("-p:Version=$2")
# Build inside the repository, because only paths under the source root are normalized for reproducible builds.
build=$repository/artifacts/packages
rm -rf "$build"
trap 'rm -rf "$build"' EXIT

cd "$repository"
for project in ./*/*.csproj; do
  grep --quiet '<IsPackable>true' "$project" || continue
  printf 'Building %s\n' "$(basename "$project" .csproj)"
  dotnet pack "$project" -c Release -o "$folder" --artifacts-path "$build" "${properties[@]}" --verbosity quiet -nologo
done
printf 'The packages are in %s\n' "$folder"
