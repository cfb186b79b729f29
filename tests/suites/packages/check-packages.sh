#!/usr/bin/env bash
# Tests the NuGet packages from a consumer's point of view, by running the README examples in new solutions outside this repository. An
# AppHost starts a Sentinel topology, a cluster and a Raft group, an API reads and writes to them, and a test kills the API's master.
#
# For each version of Aspire, the packages are installed from a local feed, check-template.sh drills an AppHost from Aspire's template, and
# check-upgrade.sh migrates an existing solution to each topology. The packages are also installed into a solution that restricts its package
# sources and manages versions centrally. Finally, the examples are built with this repository's last commit as a Git submodule.
#   tests/suites/packages/check-packages.sh [ASPIRE_VERSION...]      the default is all supported versions
# To test existing packages instead of the source code, set PACKAGE_DIRECTORY (an absolute path) and PACKAGE_VERSION.
set -euo pipefail
cd "$(dirname "$0")/../../.."
. scripts/prerequisites.sh
need_dotnet
install redis-server redis-server
install redis-cli redis-tools
install curl curl
install unzip unzip
oldest_aspire=13.6.4
# The version of the Aspire CLI and of the client integration for all AppHosts on Aspire 13. Neither has to match the AppHost's version.
aspire_13_tools=13.6.5
[ $# -gt 0 ] || set -- $oldest_aspire 17.0.0

repository=$PWD
work=$(mktemp -d)
feed=$work/feed
# Use a unique version, because NuGet would otherwise reuse the cached packages from an earlier run.
version=0.0.1-check$(date +%s)
if [ -n "${PACKAGE_DIRECTORY-}" ]; then
  # An existing version might already be cached, so use an empty cache instead.
  feed=$PACKAGE_DIRECTORY version=$PACKAGE_VERSION
  export NUGET_PACKAGES=$work/cache
fi
cache=${NUGET_PACKAGES:-$HOME/.nuget/packages}
program=

clean_up() {
  end_program
  for package in "$feed"/*.nupkg; do
    package=$(basename "${package,,}" ".$version.nupkg")
    rm -rf "${cache:?}/$package/$version"
  done
  rm -rf "$work"
}
trap clean_up EXIT

# start DIRECTORY COMMAND...: starts the process under test in the background.
start() {
  (cd "$1" && exec "${@:2}") >"$work/log" 2>&1 &
  program=$!
}

end_program() {
  [ -z "$program" ] || { kill "$program" 2>/dev/null && wait "$program" || true; }
  program=
}

# expect PATTERN COMMAND...: retries the command until its output matches. Prints the log and exits on timeout or if the process has exited.
expect() {
  local pattern=$1 answer=
  shift
  # shellcheck disable=SC2053 # The right side is a pattern.
  until answer=$("$@" 2>/dev/null) && [[ $answer == $pattern ]]; do
    if [ $SECONDS -ge "$deadline" ] || ! kill -0 "$program" 2>/dev/null; then
      tail -n 40 "$work/log" >&2
      fail "$name: failed: '$*' returned '$answer' instead of '$pattern'."
    fi
    sleep 0.2
  done
}

free_port() {
  local port
  for port in $(shuf --input-range 20000-29999 --head-count 100); do
    (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null || break
  done
  printf '%s' "$port"
}

# code_of PAGE TEXT: prints the first code block on a page that contains TEXT.
code_of() {
  awk -v text="$2" '/^```/ { if (inside && index(code, text)) { printf "%s", code; found = 1; exit } inside = !inside; code = ""; next }
    { code = code $0 "\n" } END { exit !found }' "$repository/$1"
}

# write_build_properties DIRECTORY
write_build_properties() {
  cat >"$1/Directory.Build.props" <<PROPS
<Project>
  <PropertyGroup>
    <TargetFramework>net11.0</TargetFramework>
    <Nullable>enable</Nullable>
    <ImplicitUsings>enable</ImplicitUsings>
    <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
    <NoWarn>\$(NoWarn);ASPIRE010</NoWarn>
  </PropertyGroup>
</Project>
PROPS
}

# new_solution DIRECTORY ASPIRE_VERSION CLIENT HOSTING TESTING: creates a solution from the README examples. The last three arguments are
# the MSBuild items that reference RedisLib, the hosting package and the test kit.
new_solution() {
  local folder=$1 aspire=$2 client=$3 hosting=$4 testing=$5
  mkdir -p "$folder/Shop/Properties" "$folder/AppHost" "$folder/Shop.Tests"
  cat >"$folder/nuget.config" <<CONFIG
<configuration>
  <packageSources><add key="redis-topologies" value="$feed" /></packageSources>
</configuration>
CONFIG
  write_build_properties "$folder"

  cat >"$folder/Shop/Shop.csproj" <<PROJECT
<Project Sdk="Microsoft.NET.Sdk.Web">
  <ItemGroup>
    $client
    <PackageReference Include="StackExchange.Redis" Version="3.6.0" />
  </ItemGroup>
</Project>
PROJECT
  cat >"$folder/Shop/Properties/launchSettings.json" <<PROFILE
{ "profiles": { "http": { "commandName": "Project", "applicationUrl": "http://localhost:$port" } } }
PROFILE
  # Use a second client to check that HybridCache wrote to Redis, because its in-memory cache could serve the value on its own.
  {
    code_of RedisLib/README.md app.Run | sed '/^app.Run/d'
    cat <<'CODE'
app.MapGet("/entries/{key}", async (string key) =>
{
    await using var redis = await StackExchange.Redis.ConnectionMultiplexer.ConnectAsync(app.Configuration.GetConnectionString("cache")!);
    return await redis.GetDatabase().KeyExistsAsync(key);
});
app.Run();
CODE
  } >"$folder/Shop/Program.cs"

  local sdk="Aspire.AppHost.Sdk/$aspire" test_sdk="<Sdk Name=\"Aspire.AppHost.Sdk\" Version=\"$aspire\" />"
  local references='<ProjectReference Include="../Shop/Shop.csproj" />' adapt=
  if [ "${aspire%%.*}" -ge 17 ]; then
    sdk=Microsoft.NET.Sdk test_sdk=
    references="<PackageReference Include=\"Aspire.Hosting.AppHost\" Version=\"$aspire\" /><PackageReference Include=\"Aspire.Hosting.Dotnet\" Version=\"$aspire\" />"
    adapt='s|AddProject<Projects.Shop>(\("[a-z]*"\))|AddDotnetProject(\1, "../Shop/Shop.csproj")|'
  fi
  cat >"$folder/AppHost/AppHost.csproj" <<PROJECT
<Project Sdk="$sdk">
  <PropertyGroup><OutputType>Exe</OutputType></PropertyGroup>
  <ItemGroup>
    $hosting
    $references
  </ItemGroup>
</Project>
PROJECT
  # Disable the dashboard, which this check doesn't use.
  code_of Hosting/README.md CreateBuilder | sed -e "$adapt" \
    -e 's|CreateBuilder(args)|CreateBuilder(new DistributedApplicationOptions { Args = args, DisableDashboard = true, AllowUnsecuredTransport = true })|' \
    >"$folder/AppHost/Program.cs"

  cat >"$folder/Shop.Tests/Shop.Tests.csproj" <<PROJECT
<Project Sdk="Microsoft.NET.Sdk">
  $test_sdk
  <ItemGroup>
    $testing
    $references
    <PackageReference Include="Microsoft.NET.Test.Sdk" Version="18.13.0" />
    <PackageReference Include="xunit" Version="2.9.3" />
    <PackageReference Include="xunit.runner.visualstudio" Version="4.0.2" />
  </ItemGroup>
</Project>
PROJECT
  # Adapt the README's test to this API, which stores orders in a separate topology and needs the other two topologies to start.
  {
    cat <<'CODE'
using RedisTopologies.Testing;
using Xunit;
using Xunit.Abstractions;

public class ShopTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Orders_are_taken_again_soon_after_the_death_of_the_master()
    {
CODE
    code_of Testing/README.md 'AddProject<Projects.Shop>' | sed -e "$adapt" \
      -e 's|"/orders"|"/orders/7?item=pen"|' \
      -e 's|"cache"|"orders"|' \
      -e 's|\.WithSentinel())|&.WithReference(app.AddRedisServer("visits")).WithReference(app.AddRedisServer("cache"))|'
    printf '}\n}\n'
  } >"$folder/Shop.Tests/ShopTests.cs"
  (cd "$folder" && dotnet new sln --name Shop && dotnet sln add Shop AppHost Shop.Tests) >/dev/null
}

# check_solution DIRECTORY: builds the solution, starts its AppHost, calls its API and runs its test.
check_solution() {
  build "$1"/Shop.sln*
  # Avoid 'dotnet run'. In Aspire 17 and later it launches the Aspire CLI, which manages its own certificates and directories.
  start "$1/AppHost" dotnet bin/Release/net11.0/AppHost.dll
  local deadline=$((SECONDS + 300)) api=http://localhost:$port
  expect 200 curl --silent --max-time 10 --output /dev/null --write-out '%{http_code}' --request POST "$api/orders/7?item=pen"
  expect pen curl --silent --max-time 10 "$api/orders/7"
  expect '[1-9]*' curl --silent --max-time 10 "$api/visits"
  expect 14 curl --silent --max-time 10 "$api/prices/7"
  expect true curl --silent --max-time 10 "$api/entries/hybrid:price:7"
  end_program
  dotnet test "$1/Shop.Tests" --configuration Release --no-build --nologo --verbosity quiet --logger 'console;verbosity=minimal' || fail "$name: its test failed."
  printf '%s: passed\n' "$name"
}

# Checks that the packages depend on the oldest supported version of Aspire, so that they don't force an AppHost to upgrade.
check_dependencies() {
  local package versions
  for package in Hosting Testing; do
    versions=$(unzip -p "$feed/RedisTopologies.$package.$version.nupkg" '*.nuspec' |
      sed -n 's/.*<dependency id="Aspire[^"]*" version="\([^"]*\)".*/\1/p' | sort --unique)
    [ "$versions" = $oldest_aspire ] || fail "RedisTopologies.$package depends on Aspire $versions instead of $oldest_aspire."
  done
}

# check_restricted_solution DIRECTORY: installs the packages into a solution whose nuget.config clears sources and maps packages, and which
# uses central package management. It then runs the test guide's example, which adds a topology to the solution's plain AppHost.
check_restricted_solution() (
  local sources= mappings= index=0 source
  mkdir -p "$1"/{Shop,Shop.AppHost,Shop.Tests}
  cd "$1"
  cp -r "$feed" redis-packages
  cp -r "$repository"/tests/apps/Shop/{*.cs,Properties} Shop
  cp "$repository/tests/apps/Shop.AppHost/Program.cs" Shop.AppHost
  code_of docs/guides/test-failures.md RunAsSentinel >Shop.Tests/FailoverTests.cs

  # Use this machine's package sources as the solution's existing sources.
  while read -r source; do
    index=$((index + 1))
    sources+="<add key=\"existing-$index\" value=\"$source\" />"
    mappings+="<packageSource key=\"existing-$index\"><package pattern=\"*\" /></packageSource>"
  done < <(dotnet nuget list source --format short | sed -n 's/^E[A-Z]* //p')
  code_of docs/reference/packages.md packageSourceMapping |
    sed -e "s|<!-- Your existing sources -->|$sources|" -e "s|<!-- Your existing mappings -->|$mappings|" >nuget.config

  write_build_properties .
  cat >Directory.Packages.props <<PROPS
<Project>
  <PropertyGroup>
    <ManagePackageVersionsCentrally>true</ManagePackageVersionsCentrally>
    <CentralPackageTransitivePinningEnabled>true</CentralPackageTransitivePinningEnabled>
  </PropertyGroup>
  <ItemGroup>
    <PackageVersion Include="Aspire.Hosting.Redis" Version="$oldest_aspire" />
    <PackageVersion Include="Aspire.Hosting.Testing" Version="$oldest_aspire" />
    <PackageVersion Include="Microsoft.NET.Test.Sdk" Version="18.13.0" />
    <PackageVersion Include="xunit" Version="2.9.3" />
    <PackageVersion Include="xunit.runner.visualstudio" Version="4.0.2" />
  </ItemGroup>
</Project>
PROPS
  echo '<Project Sdk="Microsoft.NET.Sdk.Web" />' >Shop/Shop.csproj
  sed "s|Aspire.AppHost.Sdk/[0-9.]*|Aspire.AppHost.Sdk/$oldest_aspire|" "$repository/tests/apps/Shop.AppHost/Shop.AppHost.csproj" \
    >Shop.AppHost/Shop.AppHost.csproj
  cat >Shop.Tests/Shop.Tests.csproj <<PROJECT
<Project Sdk="Microsoft.NET.Sdk">
  <ItemGroup>
    <ProjectReference Include="../Shop.AppHost/Shop.AppHost.csproj" />
    <PackageReference Include="Microsoft.NET.Test.Sdk" />
    <PackageReference Include="xunit" />
    <PackageReference Include="xunit.runner.visualstudio" />
  </ItemGroup>
</Project>
PROJECT

  add_package Shop RedisLib
  add_package Shop.Tests RedisTopologies.Testing
  dotnet test Shop.Tests --configuration Release --nologo --verbosity quiet --logger 'console;verbosity=minimal' || fail "$name: its test failed."
  add_package Shop.AppHost RedisTopologies.Hosting
  sed -i 's/AddRedis("cache")/&.RunAsSentinel()/' Shop.AppHost/Program.cs
  build Shop.AppHost
  printf '%s: passed\n' "$name"
)

# add_package PROJECT PACKAGE
add_package() { dotnet add "$1" package "$2" --prerelease >"$work/log" 2>&1 || fail "$name: failed: $(tail -n 20 "$work/log")"; }

# Checks that the solutions installed every package, and that none came from another source with the same name and version.
check_installed() {
  local package installed
  for package in "$feed"/*.nupkg; do
    installed=$(find "$work/tools" "$cache" -iname "${package##*/}" -print -quit)
    cmp --silent "$package" "$installed" || fail "No check installed $package."
  done
  printf 'Every package was installed from %s\n' "$feed"
}

[ -n "${PACKAGE_DIRECTORY-}" ] || scripts/pack.sh "$feed" "$version"
port=$(free_port)
check_dependencies

# This runs first, because NuGet doesn't check the source of a package that it has already cached.
name='A solution with restricted sources and central package management'
check_restricted_solution "$work/restricted"

name='RaftNode as a tool'
dotnet tool install RaftNode --version "$version" --add-source "$feed" --tool-path "$work/tools" --verbosity quiet
start "$work" "$work/tools/raftnode" --port "$port"
deadline=$((SECONDS + 60))
expect PONG redis-cli -p "$port" ping
end_program
printf '%s: passed\n' "$name"

tests/suites/packages/check-in-process.sh "$work/in-process" "<PackageReference Include=\"RedisTopologies.Testing\" Version=\"$version\" />" "$feed"

tests/suites/packages/check-resilience.sh "$work/resilience" "$feed" "$version" "$port"

for aspire in "$@"; do
  name="The packages with Aspire $aspire"
  # Aspire 17 builds an AppHost only if its CLI is on the PATH, and check-upgrade.sh runs commands with the CLI.
  tools=$aspire
  [ "${aspire%%.*}" -ne 13 ] || tools=$aspire_13_tools
  dotnet tool install Aspire.Cli --version "$tools" --tool-path "$work/cli-$aspire" --verbosity quiet
  export PATH="$work/cli-$aspire:$PATH"
  new_solution "$work/$aspire" "$aspire" \
    "<PackageReference Include=\"RedisLib\" Version=\"$version\" />" \
    "<PackageReference Include=\"RedisTopologies.Hosting\" Version=\"$version\" />" \
    "<PackageReference Include=\"RedisTopologies.Testing\" Version=\"$version\" />"
  check_solution "$work/$aspire"
  tests/suites/packages/check-template.sh "$feed" "$version" "$tools"
  ASPIRE_CLIENT_VERSION=$tools tests/suites/packages/check-upgrade.sh "$feed" "$version" "$aspire"
done

check_installed
[ -z "${PACKAGE_DIRECTORY-}" ] || exit 0

name='This repository as a submodule'
folder=$work/submodule
git init --quiet "$folder"
# By default, Git doesn't allow submodules to be cloned from local paths.
git -C "$folder" -c protocol.file.allow=always submodule --quiet add "$repository" redis-topologies
new_solution "$folder" 13.6.5 \
  '<ProjectReference Include="../redis-topologies/RedisLib/RedisLib.csproj" />' \
  '<ProjectReference Include="../redis-topologies/Hosting/Hosting.csproj" IsAspireProjectResource="false" />' \
  '<ProjectReference Include="../redis-topologies/Testing/Testing.csproj" IsAspireProjectResource="false" />'
check_solution "$folder"
tests/suites/packages/check-in-process.sh "$folder/InProcess" '<ProjectReference Include="../redis-topologies/Testing/Testing.csproj" />'
