# Settings that the release scripts share. Source this file instead of running it.

. "$(dirname "${BASH_SOURCE[0]}")/../prerequisites.sh"
cd "$repository" || exit 1

version=$(sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' Directory.Build.props)
output=$repository/artifacts/release
image=raftnode-release:$version
# Each package follows its dependencies, so that an interrupted upload leaves no package that can't be installed.
packages=(RedisLib.Resp RedisLib RaftNode RedisTopologies.{HealthChecks,Resilience,Hosting,Testing})

# need_built ARTIFACT: the artifact is 'packages' or 'image'.
need_built() { [ -d "$output/$1" ] || fail "$output/$1 doesn't exist. Run scripts/release/build-$1.sh first."; }

# checksums ARTIFACT: the try scripts save this list, and publish.sh uploads only files that still match it.
checksums() (cd "$output" && echo "$version" && LC_ALL=C && sha256sum "$1"/*)

# api_members: reads PublicAPI files from the standard input, and prints their entries in order.
api_members() { sed '/^#/d; /^[[:space:]]*$/d' | LC_ALL=C sort --unique; }

# remaining_members: like api_members, but applies the *REMOVED* entries.
remaining_members() {
  api_members | awk 'sub(/^\*REMOVED\*/, "") { removed[$0]; next } { listed[$0] } END { for (m in listed) if (!(m in removed)) print m }' |
    api_members
}
