using System.Globalization;
using RedisLib;

namespace Failover;

/// <summary>The settings from the command line; see <see cref="Usage"/>. Without a mode, a fault or a client all are tried.</summary>
internal sealed record FailoverSettings(
    IReadOnlyList<RedisMode> Modes, IReadOnlyList<Fault> Faults, IReadOnlyList<Client> Clients, Through Through, int Rounds, int RequestsPerSecond)
{
    private const string Usage = "write --mode master-replica|sentinel|cluster|raft --fault kill|pause "
        + "--client redislib|stackexchange|both|nearcache --through api|library|cache --rounds N --rate N --parallel N.";

    private const int MaxParallelRounds = 16;
    private const int MaxRounds = 1000;
    private const int MaxRate = 10_000;

    private static readonly Client[] Both = [Client.RedisLib, Client.StackExchange];

    /// <summary>The rounds of redis-servers that run at a time. They mostly wait for the servers' timers.</summary>
    public int ParallelRounds { get; init; } = 1;

    /// <summary>Reads the arguments.</summary>
    /// <exception cref="FormatException">One is unknown or out of range.</exception>
    public static FailoverSettings Parse(IReadOnlyList<string> arguments)
    {
        var settings = new FailoverSettings(Enum.GetValues<RedisMode>(), [Fault.Kill, Fault.Pause], Both, Through.Api, 20, 50);
        for (var i = 0; i + 1 < arguments.Count; i += 2)
        {
            var value = arguments[i + 1];
            settings = arguments[i] switch
            {
                "--mode" when ModeNames.TryParse(value, out var mode) => settings with { Modes = [mode] },
                "--fault" when Enum.TryParse<Fault>(value, ignoreCase: true, out var fault) => settings with { Faults = [fault] },
                "--client" when value == "both" => settings with { Clients = Both },
                "--client" when Enum.TryParse<Client>(value, ignoreCase: true, out var client) => settings with { Clients = [client] },
                "--through" when Enum.TryParse<Through>(value, ignoreCase: true, out var through) => settings with { Through = through },
                "--rounds" => settings with { Rounds = Number(value, MaxRounds) },
                "--parallel" => settings with { ParallelRounds = Number(value, MaxParallelRounds) },
                "--rate" => settings with { RequestsPerSecond = Number(value, MaxRate) },
                _ => throw new FormatException($"{arguments[i]} {value}: {Usage}"),
            };
        }

        if (settings.Clients is [Client.NearCache])
        {
            return settings with { Clients = [Client.RedisLib, Client.NearCache], Through = Through.Library };
        }

        // The library that this program has is our own.
        return settings.Through == Through.Library ? settings with { Clients = [Client.RedisLib] } : settings;
    }

    private static int Number(string text, int most) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= 1 && number <= most
            ? number
            : throw new FormatException($"{text}: write a number from 1 to {most}.");
}

/// <summary>The fault that hits the master.</summary>
internal enum Fault
{
    /// <summary>SIGKILL: the connections are closed by the kernel.</summary>
    Kill,

    /// <summary>SIGSTOP: the connections stay open and nothing is answered, as after a power-off.</summary>
    Pause,
}

/// <summary>The client library of the API, as its setting <c>Redis:Client</c> names it.</summary>
internal enum Client
{
    /// <summary>Our own.</summary>
    RedisLib,

    /// <summary>StackExchange.Redis.</summary>
    StackExchange,

    /// <summary>Our own with near caches, in this process, by turns with our own without them.</summary>
    NearCache,
}

/// <summary>The layer that the load goes through.</summary>
internal enum Through
{
    /// <summary>The HTTP API, a process of its own.</summary>
    Api,

    /// <summary>The client library, in this process.</summary>
    Library,

    /// <summary>IDistributedCache, in this process.</summary>
    Cache,
}
