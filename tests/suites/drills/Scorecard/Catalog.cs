using static RedisTopologies.DrillScenario;

namespace Scorecard;

/// <summary>Describes one row of the scorecard.</summary>
/// <param name="Name">The name that selects the app on the command line.</param>
/// <param name="Title">The library and its version.</param>
/// <param name="Fixes">A fix for each scenario in which the app has a finding.</param>
internal sealed record App(string Name, string Title, params Fix[] Fixes)
{
    /// <summary>Gets the value of the app's <c>--app</c> argument.</summary>
    public string Sample { get; init; } = Name;

    public bool IsNode { get; init; }

    public bool HasHealthCheck { get; init; }

    /// <summary>Gets the older version of StackExchange.Redis that the app uses, or null for the current one.</summary>
    public string? OlderVersion { get; init; }

    public string[] Paths { get; init; } = ["/"];

    /// <summary>Gets the value of the app's <c>--fix</c> argument in every scenario, or null for the default settings.</summary>
    public string? Setup { get; init; }

    /// <summary>Gets the scenarios from which the library recovers only in some runs. The scorecard explains each one.</summary>
    public DrillScenario[] Unreliable { get; init; } = [];

    /// <summary>Gets a value indicating whether the app is drilled both without and with the resilience package.</summary>
    public bool IsCompared => !IsNode && OlderVersion is null && !Sample.StartsWith("redislib", StringComparison.Ordinal);
}

/// <summary>Describes a change that makes an app pass a scenario.</summary>
/// <param name="Scenario">The scenario.</param>
/// <param name="Name">The value of the app's <c>--fix</c> argument.</param>
/// <param name="Cause">The start of the ID of the cause that the drill must report, or null if the app also passes without the fix.</param>
internal sealed record Fix(DrillScenario Scenario, string Name, string? Cause)
{
    /// <summary>Gets the version of StackExchange.Redis that the fix upgrades to, or null if it doesn't.</summary>
    public string? Upgrade { get; init; }

    public string Key => $"{Scenario}/{Name}{Upgrade}";
}

/// <summary>Lists the apps and their fixes.</summary>
internal static class Catalog
{
    private const string Client = "StackExchange.Redis";

    private static readonly Fix Quit = new(DemotedPrimary, "quit-on-readonly", $"stays-on-replica/{Client}");
    private static readonly Fix Background = new(DownAtStartup, "connect-in-background", $"exits-at-startup/{Client}");
    private static readonly Fix Wait = Background with { Name = "wait-for-redis" };
    private static readonly Fix DetectSilence = new(SilentConnections, "upgrade", $"ignores-silence/{Client}") { Upgrade = "2.12.14" };
    private static readonly Fix ReloadScripts = new(Failover, "upgrade", $"missing-script/{Client}") { Upgrade = "2.6.70" };
    private static readonly Fix Reconnect = new(DemotedPrimary, "reconnect-on-error", "stays-on-replica/ioredis");
    private static readonly Fix SocketTimeout = new(SilentConnections, "socket-timeout", "ignores-silence/ioredis");
    private static readonly Fix HandleRejections = new(RejectedCredentials, "handle-rejections", "unhandled-error/node");

    private static readonly Fix[] NodeRedisFixes =
    [
        new(DemotedPrimary, "follow-primary", "stays-on-replica/node-redis"),
        new(SilentConnections, "watchdog", "ignores-silence/node-redis"),
    ];

    /// <summary>Gets the scenarios that apply to a single server.</summary>
    public static IReadOnlyList<DrillScenario> Scenarios { get; } =
        [.. All.Where(scenario => scenario.Name is not ("node-replacement" or "primary-crash"))];

    public static IReadOnlyList<App> Apps { get; } = [.. Libraries.SelectMany(GetRows)];

    private static App[] Libraries =>
    [
        new("stack-exchange", $"{Client} 3.4.35", Quit, Background, new(SilentConnections, "keep-alive", Cause: null))
        {
            Paths = ["/", "/script"],
        },
        new("consumer-group", $"{Client} 3.4.35, consumer group", Quit, Background, new(EmptyRestart, "create-group", "missing-group")),
        new("output-cache", "Aspire client 13.6.5, output caching 10.0.15", Quit) { HasHealthCheck = true },
        new("distributed-cache", "IDistributedCache 10.0.15", Quit),
        new("hybrid-cache", "HybridCache 10.11.1", Quit),
        new("fusion-cache", "FusionCache 2.9.0", Quit, Wait with { Cause = $"gives-up-at-startup/{Client}" }),
        new("data-protection", "Data Protection 10.0.15", Background),
        new("signalr", "SignalR 10.0.15", Quit),
        new("hangfire", "Hangfire.Redis.StackExchange 1.12.0", Quit, Background)
        {
            Unreliable = [SlowRedis, SilentConnections, DemotedPrimary],
        },
        new("orleans", "Orleans 10.4.2", Quit, Wait),
        new("distributed-lock", "DistributedLock.Redis 1.1.1", Quit, Background),
        new("redlock", "RedLock.net 2.3.2", Quit),
        new("rate-limiting", "RedisRateLimiting 1.2.1", Quit, Background) { Paths = ["/", "/concurrent"] },
        new("redis-om", "Redis.OM 0.5.2", Quit, Background),
        new("redislib", "RedisLib, commands and locks") { Paths = ["/", "/lock"] },
        new("redislib-caches", "RedisLib, caches") { Paths = ["/", "/page"] },
        new("ioredis", "ioredis 6.1.0", Reconnect, SocketTimeout) { IsNode = true },
        new("node-redis", "node-redis 6.4.0", NodeRedisFixes) { IsNode = true },
        new("bullmq", "BullMQ 6.7.6", Reconnect, SocketTimeout) { IsNode = true },
        new("connect-redis", "connect-redis 10.0.0", NodeRedisFixes) { IsNode = true },
        new("socket-io", "Socket.IO Redis adapter 8.3.0", Reconnect, SocketTimeout, HandleRejections) { IsNode = true },
        Older("2.13.23", Quit),
        Older("2.12.14", Quit),
        Older("2.8.41", Quit, DetectSilence),
        Older("2.7.27", Quit, DetectSilence),
        Older("2.6.116", Quit, DetectSilence),
        Older("2.6.70", Quit, DetectSilence),
        Older("2.5.61", Quit with { Upgrade = "2.6.70" }, DetectSilence, ReloadScripts, ReloadScripts with { Scenario = EmptyRestart }),
        new("hangfire-1-9-4", $"Hangfire.Redis.StackExchange 1.9.4, {Client} 2.7.27", Quit, DetectSilence, Wait)
        {
            Sample = "hangfire",
            OlderVersion = "2.7.27",
            Unreliable = [SlowRedis],
        },
    ];

    private static IEnumerable<App> GetRows(App app)
    {
        App With(string setup) =>
            app with { Name = $"{app.Name}-{setup}", Title = $"{app.Title} **+ {setup}**", Setup = setup, Fixes = [] };

        yield return app;
        if (app.Name is "stack-exchange" or "output-cache" or "distributed-cache")
        {
            yield return With("breaker") with { Unreliable = app.Name is "output-cache" ? [DemotedPrimary] : [] };
        }

        if (app.IsCompared)
        {
            yield return With("resilience") with { Unreliable = [.. app.Unreliable.Except([SilentConnections, DemotedPrimary])] };
        }
    }

    private static App Older(string version, params Fix[] fixes) =>
        new($"stack-exchange-{version.Replace('.', '-')}", $"{Client} {version}", [Background, .. fixes])
        {
            Sample = "stack-exchange",
            OlderVersion = version,
            Paths = ["/", "/script"],
        };
}
