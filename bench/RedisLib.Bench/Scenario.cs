using Bench;

namespace RedisLib.Bench;

/// <summary>Describes a workload for one RedisLib connection and the redis-benchmark workload that it is compared with.</summary>
/// <param name="Command">The command to send, either <c>GET</c> or <c>SET</c>.</param>
/// <param name="Callers">The number of callers that share the connection.</param>
/// <param name="PeerConnections">The number of redis-benchmark connections (<c>-c</c>).</param>
/// <param name="PeerPipeline">The redis-benchmark pipeline depth (<c>-P</c>).</param>
/// <param name="PeerRequestsPerSecond">
/// The approximate redis-benchmark throughput, which determines the number of requests per round.
/// </param>
/// <param name="Target">The target throughput ratio, or <see langword="null"/> if there is none.</param>
internal sealed record Scenario(
    string Command, int Callers, int PeerConnections, int PeerPipeline, int PeerRequestsPerSecond, double? Target)
{
    public static IReadOnlyList<Scenario> All { get; } =
    [
        .. new[] { "GET", "SET" }.SelectMany(command => new Scenario[]
        {
            new(command, Callers: 1, PeerConnections: 1, PeerPipeline: 1, PeerRequestsPerSecond: 40_000, Target: 0.85),
            new(command, Callers: 50, PeerConnections: 50, PeerPipeline: 1, PeerRequestsPerSecond: 100_000, Target: null),
            new(command, Callers: 500, PeerConnections: 50, PeerPipeline: 10, PeerRequestsPerSecond: 800_000, Target: 0.6),
        }),
    ];

    /// <summary>Returns a redis-benchmark workload that runs for approximately the specified duration.</summary>
    public BenchmarkLoad PeerLoad(TimeSpan duration) =>
        new(
            Command.ToLowerInvariant(),
            PeerConnections,
            PeerPipeline,
            ClientLoad.ValueBytes,
            (int)(PeerRequestsPerSecond * duration.TotalSeconds));
}
