using NodeAgent.Core.Settings;

namespace NodeAgent.Tests.Simulation.Platform;

/// <summary>Specifies how Redis servers store their data.</summary>
internal enum Durability
{
    Aof,
    AofAlways,
    Snapshots,
    None,
}

/// <summary>Holds the topology and the environment of a run. Times are in milliseconds.</summary>
/// <param name="Topology">The kind of the data nodes.</param>
/// <param name="Shape">The initial size.</param>
internal sealed record WorldOptions(NodeKind Topology, TopologyShape Shape)
{
    public Durability Durability { get; init; }

    public int DetectionTime { get; init; } = 5000;

    public int? AvailabilityAfter { get; init; }

    /// <summary>Gets a value indicating whether the servers behave like Redis 7.0 instead of Redis 8.</summary>
    public bool IsRedis7 { get; init; }

    public Addressing Addressing { get; init; } = Addressing.LowestFree;

    /// <summary>Gets a value indicating whether a connection to a node that is down is rejected instead of ignored.</summary>
    public bool FailsFast { get; init; }

    public int MaxLatency { get; init; } = 2;

    public int LoadTime { get; init; } = 20;

    public int TransferTime { get; init; } = 20;

    public int RewriteTime { get; init; } = 50;

    public int BacklogSize { get; init; } = 1_000_000;

    public IReadOnlyList<string> UserConfiguration { get; init; } = [];
}
