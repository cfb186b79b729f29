#!/usr/bin/env bash
# Downloads Debian's source package of Redis 7.0.15 and extracts it, without changing the system's apt configuration or package lists.
#   tests/suites/redis/download.sh DIRECTORY
set -euo pipefail
. "$(dirname "$0")/../../../scripts/prerequisites.sh"

mkdir -p "$1"
folder=$(cd "$1" && pwd)
lists=$(mktemp -d)
trap 'rm -rf "$lists"' EXIT
mkdir "$lists/state"
mkdir "$lists/parts"

# Derive deb-src entries from the configured apt repositories, which also host the source packages.
for file in /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources; do
  [ ! -f "$file" ] || sed -E 's/^deb /deb-src /; s/^Types: .*/Types: deb-src/' "$file" >"$lists/parts/$(basename "$file")"
done
own=(-qq -o Dir::Etc::SourceList=/dev/null -o "Dir::Etc::SourceParts=$lists/parts" -o "Dir::State::Lists=$lists/state" -o "Dir::Cache::srcpkgcache=" -o "Dir::Cache::pkgcache=" -o APT::Sandbox::User=root)

printf 'Downloading the Redis source from Debian\n'
apt-get "${own[@]}" update
(cd "$lists" && apt-get "${own[@]}" source --download-only redis) || fail "Failed to download the Redis 7.0.15 source. Specify a source tree with --suite DIR."
tar xf "$lists"/redis_7.0.15.orig.tar.* --strip-components 1 -C "$folder"
