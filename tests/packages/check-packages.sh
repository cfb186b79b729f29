#!/usr/bin/env bash
# Tests the NuGet packages from a consumer's point of view, by running the README examples in new solutions outside this repository. An
# AppHost starts a Sentinel topology, a cluster and a Raft group, an API reads and writes to them, and a test kills the API's master.
#
# For each version of Aspire, the packages are installed from a local feed, and check-upgrade.sh migrates an existing solution to each
# topology. Finally, the examples are built with this repository's last commit as a Git submodule.
#   tests/packages/check-packages.sh [ASPIRE_VERSION...]      the default is all supported versions
set -euo pipefail
cd "$(dirname "$0")/../.."
. scripts/prerequisites.sh
need_dotnet
install redis-server redis-server
install redis-cli redis-tools
install curl curl
[ $# -gt 0 ] || set -- 13.6.5 17.0.0

repository=$PWD
work=$(mktemp -d)
feed=$work/feed
# Use a unique version, because NuGet would otherwise reuse the cached packages from an earlier run.
version=0.0.1-check$(date +%s)
program=

clean_up() {
  end_program
  for package in "$feed"/*.nupkg; do
    package=$(basename "${package,,}" ".$version.nupkg")
    rm -rf "${NUGET_PACKAGES:-$HOME/.nuget/packages}/$package/$version"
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
  until answer=$("$@" 2>/dev/null) && [[ $answer == $pattern ]]; do
    if [ $SECONDS -ge $deadline ] || ! kill -0 "$program" 2>/dev/null; then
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

# Prints the first C# code block in a project's README.
code_of() { sed -n '/^```csharp/,/^```/ { /^```$/q; /^```/!p }' "$repository/$1/README.md"; }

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
  cat >"$folder/Directory.Build.props" <<PROPS
<Project>
  <PropertyGroup>
    <TargetFramework>net10.0</TargetFramework>
    <Nullable>enable</Nullable>
    <ImplicitUsings>enable</ImplicitUsings>
    <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
    <NoWarn>\$(NoWarn);ASPIRE010</NoWarn>
  </PropertyGroup>
</Project>
PROPS

  cat >"$folder/Shop/Shop.csproj" <<PROJECT
<Project Sdk="Microsoft.NET.Sdk.Web">
  <ItemGroup>
    $client
    <PackageReference Include="StackExchange.Redis" Version="2.13.23" />
  </ItemGroup>
</Project>
PROJECT
  cat >"$folder/Shop/Properties/launchSettings.json" <<PROFILE
{ "profiles": { "http": { "commandName": "Project", "applicationUrl": "http://localhost:$port" } } }
PROFILE
  # Use a second client to check that HybridCache wrote to Redis, because its in-memory cache could serve the value on its own.
  {
    code_of RedisLib | sed '/^app.Run/d'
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
  code_of Hosting | sed -e "$adapt" \
    -e 's|CreateBuilder(args)|CreateBuilder(new DistributedApplicationOptions { Args = args, DisableDashboard = true, AllowUnsecuredTransport = true })|' \
    >"$folder/AppHost/Program.cs"

  cat >"$folder/Shop.Tests/Shop.Tests.csproj" <<PROJECT
<Project Sdk="Microsoft.NET.Sdk">
  $test_sdk
  <ItemGroup>
    $testing
    $references
    <PackageReference Include="Microsoft.NET.Test.Sdk" Version="18.11.0" />
    <PackageReference Include="xunit" Version="2.9.3" />
    <PackageReference Include="xunit.runner.visualstudio" Version="4.0.1" />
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
    code_of Testing | sed -e "$adapt" \
      -e 's|"/orders"|"/orders/7?item=pen"|' \
      -e 's|"cache"|"orders"|' \
      -e 's|\.WithReference(.*"))|&.WithReference(app.AddRedisServer("visits")).WithReference(app.AddRedisServer("cache"))|'
    printf '}\n}\n'
  } >"$folder/Shop.Tests/ShopTests.cs"
  (cd "$folder" && dotnet new sln --name Shop && dotnet sln add Shop AppHost Shop.Tests) >/dev/null
}

# check_solution DIRECTORY: builds the solution, starts its AppHost, calls its API and runs its test.
check_solution() {
  build "$1"/Shop.sln*
  # Avoid 'dotnet run'. In Aspire 17 and later it launches the Aspire CLI, which manages its own certificates and directories.
  start "$1/AppHost" dotnet bin/Release/net10.0/AppHost.dll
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

scripts/pack.sh "$feed" "$version"
port=$(free_port)

name='RaftNode as a tool'
dotnet tool install RaftNode --version "$version" --add-source "$feed" --tool-path "$work/tools" --verbosity quiet
start "$work" "$work/tools/raftnode" --port "$port"
deadline=$((SECONDS + 60))
expect PONG redis-cli -p "$port" ping
end_program
printf '%s: passed\n' "$name"

tests/packages/check-in-process.sh "$work/in-process" "<PackageReference Include=\"RedisTopologies.Testing\" Version=\"$version\" />" "$feed"

for aspire in "$@"; do
  name="The packages with Aspire $aspire"
  # Aspire 17 builds an AppHost only if its CLI is on the PATH, and check-upgrade.sh uses the CLI of each version.
  dotnet tool install Aspire.Cli --version "$aspire" --tool-path "$work/cli-$aspire" --verbosity quiet
  export PATH="$work/cli-$aspire:$PATH"
  new_solution "$work/$aspire" "$aspire" \
    "<PackageReference Include=\"RedisLib\" Version=\"$version\" />" \
    "<PackageReference Include=\"RedisTopologies.Hosting\" Version=\"$version\" />" \
    "<PackageReference Include=\"RedisTopologies.Testing\" Version=\"$version\" />"
  check_solution "$work/$aspire"
  tests/packages/check-upgrade.sh "$feed" "$version" "$aspire"
done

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
tests/packages/check-in-process.sh "$folder/InProcess" '<ProjectReference Include="../redis-topologies/Testing/Testing.csproj" />'
