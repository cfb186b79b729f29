using System.Collections.ObjectModel;
using RedisLib.Administration;
using RedisLib.Slots;
using RedisTopologies.Hosting.Control.Telemetry.Tracing;

namespace RedisTopologies.Hosting.Control.Telemetry.Failovers;

/// <summary>Holds the result of one poll of a topology's data nodes.</summary>
/// <param name="Time">The start and the end of the poll.</param>
/// <param name="Nodes">The data nodes.</param>
internal sealed record TopologySample(TimeRange Time, IReadOnlyList<NodeSample> Nodes);

/// <summary>Holds the state of a data node in one poll.</summary>
/// <param name="Name">The resource name.</param>
/// <param name="Role">The role that the node reports, or <see cref="NodeRole.Unknown"/> if it didn't respond.</param>
internal sealed record NodeSample(string Name, NodeRole Role)
{
    /// <summary>Gets a value indicating whether the topology recognizes the node as a primary. A second primary isn't recognized.</summary>
    public bool IsPrimary { get; init; }

    /// <summary>Gets the name of the node that this node replicates, or null.</summary>
    public string? Follows { get; init; }

    public bool IsHealthy { get; init; }

    public bool HasExited { get; init; }

    /// <summary>Gets a value indicating whether an injected fault separates the node from its peers.</summary>
    public bool IsPartitioned { get; init; }

    public IReadOnlyList<SlotRange> Slots { get; init; } = [];

    /// <summary>Gets the fields of the node's last <c>INFO</c> reply.</summary>
    public IReadOnlyDictionary<string, string> Info { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Returns whether two primaries serve the same data. Without slots, a topology has only one shard.</summary>
    public bool IsInShardOf(NodeSample other) => (Slots.Count == 0 && other.Slots.Count == 0)
        || Slots.Any(own => other.Slots.Any(range => own.First <= range.Last && range.First <= own.Last));
}
