using System.Globalization;
using Failover.Partitions;
using RedisLib;

namespace Failover;

/// <summary>
/// The command-line settings, as described in <see cref="Usage"/>. By default, every mode and both clients are measured with the kill and
/// pause faults.
/// </summary>
internal sealed record FailoverSettings(
    IReadOnlyList<RedisMode> Modes, IReadOnlyList<Fault> Faults, IReadOnlyList<Client> Clients, Through Through, int Rounds,
    int RequestsPerSecond)
{
    private const string Usage = "expected --mode master-replica|sentinel|cluster|raft --fault kill|pause|partition|long-partition "
        + "--client redislib|stackexchange|both|nearcache --through api|library|cache --rounds N --rate N --parallel N --seconds N.";

    private const int MaxParallelRounds = 16;
    private const int MaxRounds = 1000;
    private const int MaxRate = 10_000;

    /// <summary>The longest duration that the test kit allows for a fault.</summary>
    private const int MaxSeconds = 600;

    private static readonly Client[] Both = [Client.RedisLib, Client.StackExchange];

    /// <summary>
    /// Gets the number of rounds to run in parallel, or null for the default. Rounds spend most of their time waiting for server timeouts.
    /// </summary>
    public int? Parallelism { get; init; }

    /// <summary>Gets the duration of a partition, or null for the default.</summary>
    public TimeSpan? Duration { get; init; }

    /// <summary>Parses the command-line arguments.</summary>
    /// <exception cref="FormatException">An argument is unknown or out of range.</exception>
    public static FailoverSettings Parse(IReadOnlyList<string> arguments)
    {
        var settings = new FailoverSettings(Enum.GetValues<RedisMode>(), [Fault.Kill, Fault.Pause], Both, Through.Api, 20, 50);
        for (var i = 0; i + 1 < arguments.Count; i += 2)
        {
            var value = arguments[i + 1];
            settings = arguments[i] switch
            {
                "--mode" when ModeNames.TryParse(value, out var mode) => settings with { Modes = [mode] },
                "--fault" when value == "long-partition" => settings with { Faults = [Fault.LongPartition] },
                "--fault" when value == "isolate" => settings with { Faults = [Fault.Partition] },
                "--fault" when Enum.TryParse<Fault>(value, ignoreCase: true, out var fault) => settings with { Faults = [fault] },
                "--client" when value == "both" => settings with { Clients = Both },
                "--client" when Enum.TryParse<Client>(value, ignoreCase: true, out var client) => settings with { Clients = [client] },
                "--through" when Enum.TryParse<Through>(value, ignoreCase: true, out var through) => settings with { Through = through },
                "--rounds" => settings with { Rounds = Number(value, MaxRounds) },
                "--parallel" => settings with { Parallelism = Number(value, MaxParallelRounds) },
                "--seconds" => settings with { Duration = TimeSpan.FromSeconds(Number(value, MaxSeconds)) },
                "--rate" => settings with { RequestsPerSecond = Number(value, MaxRate) },
                _ => throw new FormatException($"{arguments[i]} {value}: {Usage}"),
            };
        }

        if (settings.Faults is [Fault.Partition or Fault.LongPartition])
        {
            return GetPartitionError(settings) is { } error ? throw new FormatException(error) : settings;
        }

        if (settings.Duration is not null)
        {
            throw new FormatException("--seconds requires --fault partition or --fault long-partition.");
        }

        if (settings.Clients is [Client.NearCache])
        {
            return settings with { Clients = [Client.RedisLib, Client.NearCache], Through = Through.Library };
        }

        // Library mode supports only RedisLib.
        return settings.Through == Through.Library ? settings with { Clients = [Client.RedisLib] } : settings;
    }

    private static string? GetPartitionError(FailoverSettings settings) => settings switch
    {
        { Clients: [Client.NearCache] } or { Through: Through.Cache } =>
            "The partition benchmarks call the client libraries directly. Remove --client nearcache and --through cache.",
        { Faults: [Fault.Partition], RequestsPerSecond: > PartitionRound.MaxRate } =>
            $"--fault partition requires a --rate of at most {PartitionRound.MaxRate}.",
        { Faults: [Fault.Partition], Duration.TotalSeconds: < PartitionRound.MinSeconds } =>
            $"--fault partition requires --seconds of at least {PartitionRound.MinSeconds}.",
        { Faults: [Fault.LongPartition], Modes: [RedisMode.Cluster or RedisMode.Raft] } =>
            "--fault long-partition requires --mode master-replica or sentinel, in which a partitioned master keeps accepting writes.",
        _ => null,
    };

    private static int Number(string text, int max) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= 1 && number <= max
            ? number
            : throw new FormatException($"{text}: expected a number from 1 to {max}.");
}

/// <summary>Specifies the fault to inject into the master.</summary>
internal enum Fault
{
    /// <summary>Kills the process with SIGKILL. The kernel closes its connections.</summary>
    Kill,

    /// <summary>Suspends the process with SIGSTOP. Connections stay open but get no replies, as after a power failure.</summary>
    Pause,

    /// <summary>Partitions the master from its peers while clients can still reach it, and counts the lost writes.</summary>
    Partition,

    /// <summary>Partitions the master for a long time under load, and measures the memory use of the fault relay.</summary>
    LongPartition,
}

/// <summary>Specifies the client library. For the API service, this is the value of the <c>Redis:Client</c> setting.</summary>
internal enum Client
{
    /// <summary>The RedisLib client.</summary>
    RedisLib,

    /// <summary>The StackExchange.Redis client.</summary>
    StackExchange,

    /// <summary>
    /// RedisLib with near caches, running in this process. Its rounds are interleaved with rounds that use no near cache.
    /// </summary>
    NearCache,
}

/// <summary>Specifies the layer that the load is sent through.</summary>
internal enum Through
{
    /// <summary>The HTTP API, running as a separate process.</summary>
    Api,

    /// <summary>The client library, running in this process.</summary>
    Library,

    /// <summary>The <c>IDistributedCache</c> implementation, running in this process.</summary>
    Cache,
}
