using System.Security.Cryptography;
using RedisLib;
using RedisTopologies.Hosting.Drills.Servers;
using RedisTopologies.Hosting.Drills.Timeline;
using RedisTopologies.Hosting.Network.Faults;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Drills.Scenarios;

/// <summary>Resets the copy while clients are refused, and lets them in while the server slowly loads keys that have expired.</summary>
internal sealed class EmptyRestart() : Scenario(
    "empty-restart",
    "Redis restarts, replies LOADING for a few seconds, and then has no data and no runtime settings.",
    ScenarioTraits.LosesData)
{
    /// <summary>The number of keys that make a server load slowly. They expire before the load ends.</summary>
    private const int FillerKeys = 150;

    /// <summary>The size of each of those keys. A loading server replies to clients once for this many bytes.</summary>
    private const int FillerBytes = 1024;

    private const int LoadDelayMicroseconds = 20_000;
    private const string FillScript = "for i = 1, ARGV[1] do redis.call('SET', 'drill:' .. i, ARGV[2], 'PX', 2000) end";
    private const string Marker = "drill:marker";

    public override string? GetSkipReason(TopologyPlan plan) => plan.DrillServers.Count > 0
        ? null
        : "It needs a single server that isn't in cluster mode, because a drill can copy only that data.";

    public override async Task PrepareAsync(ScenarioContext context) =>
        context.KeysAtRisk = await DurableKeys.SampleAsync(context.Servers, context.Token).ConfigureAwait(false);

    public override async Task<Proof> RunAsync(ScenarioContext context)
    {
        var (server, open) = (context.Servers.Primaries[0], await context.ConnectAsync().ConfigureAwait(false));

        // A server that is full rejects the marker, but can still be restarted.
        await open.SendAsync("SET", Marker, "1").ConfigureAwait(false);
        var loading = await context.DuringAsync<Task>(new ClientFault.Refusal(), async () =>
        {
            await context.RunAsync(context.Servers.Standby, "REPLICAOF", "NO", "ONE").ConfigureAwait(false);
            await context.Servers.ResetSettingsAsync(context.Token).ConfigureAwait(false);
            await context.RunAsync(server, "FLUSHALL").ConfigureAwait(false);
            await TryRunAsync("FUNCTION", "FLUSH").ConfigureAwait(false);
            if (!await TryRunAsync("CONFIG", "SET", "key-load-delay", LoadDelayMicroseconds).ConfigureAwait(false)
                || !await TryRunAsync("CONFIG", "SET", "loading-process-events-interval-bytes", FillerBytes).ConfigureAwait(false))
            {
                context.Warn($"{Name} had no loading period, because this server can't load data slowly.");
                return Task.CompletedTask;
            }

            await context.RunAsync(server, "EVAL", FillScript, 0, FillerKeys, RandomNumberGenerator.GetBytes(FillerBytes))
                .ConfigureAwait(false);
            return context.RunAsync(server, "DEBUG", "RELOAD");
        }).ConfigureAwait(false);
        await loading.ConfigureAwait(false);
        await TryRunAsync("CONFIG", "SET", "key-load-delay", 0).ConfigureAwait(false);

        var isGone = (await context.RunAsync(server, "EXISTS", Marker).ConfigureAwait(false)).AsInt64() == 0;
        return new(
            isGone && await open.WasClosedAsync().ConfigureAwait(false), "A connection was closed, and the key that it wrote was gone.");

        async Task<bool> TryRunAsync(string command, params RedisArgument[] arguments)
        {
            try
            {
                await context.RunAsync(server, command, arguments).ConfigureAwait(false);
                return true;
            }
            catch (RedisServerException)
            {
                return false;
            }
        }
    }
}
