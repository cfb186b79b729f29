#!/usr/bin/env bash
# Runs the RaftNodeServer and RaftNodeGroup examples from the test kit's README in a new project that doesn't use the Aspire SDK.
#   check-in-process.sh DIRECTORY REFERENCE [FEED]      REFERENCE is the MSBuild item that references the test kit
set -euo pipefail
repository=$(cd "$(dirname "$0")/../../.." && pwd)
. "$repository/scripts/prerequisites.sh"
mkdir -p "$1"
cd "$1"

# example TEXT: prints the C# code block in the README that contains TEXT.
example() { awk -v text="$1" '/^```/ { if (inside && index(code, text)) printf "%s", code; inside = /csharp/; code = ""; next } { code = code $0 "\n" }' "$repository/Testing/README.md" | grep .; }
server=$(example RaftNodeServer.StartAsync)
group=$(example RaftNodeGroup.StartAsync)

cat >InProcess.csproj <<PROJECT
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <TargetFramework>net11.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <RestoreAdditionalProjectSources>${3-}</RestoreAdditionalProjectSources>
  </PropertyGroup>
  <ItemGroup>
    $2
    <PackageReference Include="Microsoft.Extensions.TimeProvider.Testing" Version="11.1.0" />
    <PackageReference Include="StackExchange.Redis" Version="3.6.0" />
    <PackageReference Include="Microsoft.NET.Test.Sdk" Version="18.13.0" />
    <PackageReference Include="xunit" Version="2.9.3" />
    <PackageReference Include="xunit.runner.visualstudio" Version="4.0.2" />
  </ItemGroup>
</Project>
PROJECT
cat >Tests.cs <<CODE
using Microsoft.Extensions.Time.Testing;
using RedisLib;
using RedisTopologies.Testing;
using StackExchange.Redis;
using Xunit;

public class Tests
{
    [Fact] public async Task Server() { $server }
    [Fact] public async Task Group() { $group }

    [Fact]
    public Task Explorer() => RedisExplorer.ExploreAsync(async run =>
    {
        var db = (await run.ConnectAsync()).GetDatabase();
        await run.RaceAsync(() => db.StringIncrementAsync("n"));
    });
}
CODE
dotnet test --configuration Release --nologo | tee test.log || fail 'In-process servers: a test failed.'
[[ $2 != *PackageReference* ]] || grep -q 'Tests.Explorer: .* check everything' test.log || fail "In-process servers: the explorer's warning isn't shown."
! grep -E '"(AWSSDK|Azure\.Storage)' obj/project.assets.json || fail 'In-process servers: the test kit must not depend on the cloud storage SDKs.'
printf 'In-process servers: passed\n'
