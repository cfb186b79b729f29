#!/usr/bin/env bash
# Runs a trimmed .NET 8 worker with the resilience package and the oldest supported dependencies, while its Redis stops and restarts.
#   check-resilience.sh DIRECTORY FEED VERSION PORT
set -euo pipefail
mkdir -p "$1"
cd "$1"

# A self-contained app doesn't need the .NET 8 runtime to be installed.
cat >Worker.csproj <<PROJECT
<Project Sdk="Microsoft.NET.Sdk.Worker">
  <PropertyGroup>
    <TargetFramework>net8.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <PublishTrimmed>true</PublishTrimmed>
    <RestoreAdditionalProjectSources>$2</RestoreAdditionalProjectSources>
  </PropertyGroup>
  <ItemGroup>
    <PackageReference Include="Microsoft.Extensions.Caching.Hybrid" Version="9.10.0" />
    <PackageReference Include="Microsoft.Extensions.Caching.StackExchangeRedis" Version="8.0.34" />
    <PackageReference Include="RedisTopologies.Resilience" Version="$3" />
  </ItemGroup>
</Project>
PROJECT
cat >Program.cs <<'CODE'
using System.Diagnostics;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;

var builder = Host.CreateApplicationBuilder(
    ["--environment=Development", "--RedisResilience:DeferInvalidations=true", "--RedisResilience:DisposableCaches:0=HybridCache"]);
builder.AddRedisResilience(options => options.CacheKeyPrefixes.Add("item:"));
builder.Services.AddStackExchangeRedisCache(options => options.Configuration = $"127.0.0.1:{args[0]}")
    .AddStackExchangeRedisOutputCache(options => options.Configuration = $"127.0.0.1:{args[0]}").AddHybridCache();
using var host = builder.Build();
var redis = StartRedis();
try
{
    await host.StartAsync();
    var (cache, hybrid, output) = (Get<IDistributedCache>(), Get<HybridCache>(), Get<IOutputCacheStore>());
    await UntilAsync(async () =>
    {
        await cache.SetAsync("item:1", [1]);
        await hybrid.SetAsync("hybrid", "1");
        await output.SetAsync("page", [1], ["tag"], TimeSpan.FromHours(1), default);
        return CountEntries() == "3";
    });

    // The watchdog's probes show that trimming has kept the members that it needs.
    await UntilAsync(() => Task.FromResult(Send("info commandstats").Contains("cmdstat_role")));
    Send("shutdown save");
    await redis.WaitForExitAsync();
    await UntilAsync(async () => await cache.GetAsync("item:1") is null && await output.GetAsync("page", default) is null);
    cache.Remove("item:1");
    await hybrid.RemoveAsync("hybrid");
    await output.EvictByTagAsync("tag", default);

    redis = StartRedis();
    await UntilAsync(() => Task.FromResult(CountEntries() == "0"));
    Console.WriteLine($"The resilience package on .NET {Environment.Version}: passed");
    return 0;
}
catch (Exception exception)
{
    Console.Error.WriteLine(exception);
    return 1;
}
finally
{
    redis.Kill();
}

T Get<T>() => host.Services.GetRequiredService<T>();
Process StartRedis() => Process.Start("redis-server", $"--bind 127.0.0.1 --port {args[0]} --logfile redis.log");
string CountEntries() => Send("exists item:1 hybrid __MSOCV_page");
string Send(string command) => Process.Start(new ProcessStartInfo("redis-cli", $"-p {args[0]} {command}") { RedirectStandardOutput = true })
    .StandardOutput.ReadToEnd().Trim();

static async Task UntilAsync(Func<Task<bool>> condition)
{
    using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(30));
    while (!await condition())
    {
        await Task.Delay(100, deadline.Token);
    }
}
CODE
dotnet publish --output published --verbosity quiet
published/Worker "$4"
