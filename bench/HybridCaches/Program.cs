using System.Diagnostics;
using HybridCaches;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RedisLib;
using TestServers;

const int Instances = 4;
var tries = 100_000;
if (args is not [] && !(args is ["--tries", var count] && int.TryParse(count, out tries) && tries > 0))
{
    await Console.Error.WriteLineAsync("Usage: HybridCaches [--tries NUMBER]");
    return 2;
}

await using var group = await RaftGroupServers.FormAsync();
Console.WriteLine(
    "| HybridCache | tries | reads after a write | stale | missing | local reads before a write | local reads overall | time |");
Console.WriteLine("| --- | --- | --- | --- | --- | --- | --- | --- |");
var ours = await MeasureAsync("ours", builder => builder.AddRedisHybridCache("cache"));
await MeasureAsync("Microsoft's", builder => builder.AddRedisDistributedCache("cache").Services.AddHybridCache());
return ours is { Stale: 0, Missing: 0, LocalBefore: > 0 } ? 0 : 1;

async Task<Counts> MeasureAsync(string name, Action<IHostApplicationBuilder> addCache)
{
    var hosts = Enumerable.Range(0, Instances).Select(_ => Start(addCache)).ToList();
    var caches = hosts.Select(host => host.Services.GetRequiredService<HybridCache>()).ToArray();
    var watch = Stopwatch.StartNew();
    var counts = await new Trial(caches[0], caches[1..]).RunAsync(tries);
    double reads = counts.Reads;
    Console.WriteLine($"| {name} | {tries:N0} | {reads:N0} | {counts.Stale:N0} | {counts.Missing:N0} | {counts.LocalBefore / reads:P1} "
        + $"| {(counts.LocalBefore + counts.LocalAfter) / (2 * reads):P1} | {watch.Elapsed.TotalSeconds:F1} s |");
    hosts.ForEach(host => host.Dispose());
    return counts;
}

IHost Start(Action<IHostApplicationBuilder> addCache)
{
    var builder = Host.CreateEmptyApplicationBuilder(settings: null);
    builder.Configuration["ConnectionStrings:cache"] = string.Join(',', group.Servers.Select(server => server.Endpoint));
    builder.Configuration["CACHE_MODE"] = "raft";
    addCache(builder);
    return builder.Build();
}
