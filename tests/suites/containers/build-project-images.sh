#!/usr/bin/env bash
# Builds container images from the projects' Dockerfiles.
#   tests/suites/containers/build-project-images.sh [--bases-only] PROJECT...      for example, RaftNode is tagged raftnode-test:local
# The base images are built from Debian packages and the local .NET SDK, so nothing is pulled from a registry.
# --bases-only builds only the base images. SDK_IMAGE and BASE_IMAGE override their names.
set -euo pipefail
cd "$(dirname "$0")/../../.."
. scripts/prerequisites.sh

sdk=${SDK_IMAGE:-dotnet-test-sdk:10.0}
base=${BASE_IMAGE:-dotnet-test-base:bookworm}
runtime=linux-$(uname -m | sed -e s/x86_64/x64/ -e s/aarch64/arm64/)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

[ "$(id -u)" -eq 0 ] || fail "build-project-images.sh requires root to unpack Debian packages."
install mmdebstrap mmdebstrap

make_base() {
  docker image inspect "$base" >/dev/null 2>&1 && return
  mmdebstrap --quiet --variant=minbase --include=libssl3,ca-certificates \
    --customize-hook='rm -rf "$1"/usr/share/doc "$1"/usr/share/man "$1"/usr/share/locale "$1"/var/cache/apt "$1"/var/lib/apt/lists' \
    bookworm "$work/base.tar"
  docker import "$work/base.tar" "$base" >/dev/null
  rm "$work/base.tar"
}

# build_image NAME ARGUMENT...: runs 'docker build', and prints its output only if it fails.
build_image() { docker build --tag "$@" >"$work/build.log" 2>&1 || { tail -n 30 "$work/build.log" >&2; fail "Failed to build the image $1."; }; }

# copy_dotnet DIRECTORY: copies the SDK that this repository uses, and the runtimes of its major version. A CI runner has many others.
copy_dotnet() (
  version=$(dotnet --version)
  mkdir -p "$1"
  cd "$(dirname "$(readlink -f "$(command -v dotnet)")")"
  shopt -s nullglob
  cp -r --parents dotnet host "sdk/$version" sdk-manifest[s] {shared,packs}/*/"${version%%.*}".* "$1"
)

# make_sdk PROJECT...: builds an SDK image that contains the projects' NuGet packages, so that the projects build offline.
make_sdk() {
  mkdir -p "$work/sdk" "$work/source"
  git ls-files -z Directory.*.props '*.csproj' | tar --create --null --files-from=- | tar --extract --directory "$work/source"
  for project; do
    NUGET_PACKAGES="$work/sdk/packages" dotnet restore "$work/source/$project" -r "$runtime" -p:SelfContained=true --verbosity quiet >"$work/restore.log" 2>&1 ||
      { cat "$work/restore.log" >&2; fail "Failed to restore the packages of $project."; }
  done
  copy_dotnet "$work/sdk/dotnet"
  echo '<configuration><packageSources><clear /></packageSources></configuration>' >"$work/sdk/NuGet.Config"
  cat >"$work/sdk/Dockerfile" <<END
FROM $base
COPY NuGet.Config /root/.nuget/NuGet/NuGet.Config
COPY dotnet /usr/share/dotnet
COPY packages /packages
ENV PATH=/usr/share/dotnet:/usr/bin:/bin NUGET_PACKAGES=/packages NuGetAudit=false DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1
END
  build_image "$sdk" "$work/sdk"
  rm -rf "$work/sdk"
}

make_base
if [ "${1-}" = --bases-only ]; then
  make_sdk "${@:2}"
  exit
fi
make_sdk "$@"
for project; do
  image=${project,,}-test:local
  build_image "$image" --file "$project/Dockerfile" --build-arg "SDK_IMAGE=$sdk" --build-arg "BASE_IMAGE=$base" .
  printf 'Built %s of %s MB\n' "$image" "$(($(docker image inspect --format '{{.Size}}' "$image") / 1000000))"
done
