using NodeAgent.Tests.Simulation.Platform;

namespace NodeAgent.Tests.Simulation.Servers;

/// <summary>Holds the part of a cluster node's entry that is saved in <c>nodes.conf</c> and sent in the header of each message.</summary>
/// <param name="Id">The node ID.</param>
/// <param name="Address">The IP address, or null if another node was found there.</param>
/// <param name="Name">The announced host name.</param>
/// <param name="Master">The ID of the node's master, or null if it's a master.</param>
/// <param name="Epoch">The configuration epoch.</param>
/// <param name="Shards">A bit for each range of slots that the node owns.</param>
internal sealed record ClusterEntry(string Id, string? Address, string Name, string? Master = null, long Epoch = 0, int Shards = 0);

/// <summary>Holds the content of <c>nodes.conf</c>. The first entry is the node's own.</summary>
internal sealed record ClusterFile(IReadOnlyList<ClusterEntry> Entries, long CurrentEpoch, long LastVoteEpoch);

/// <summary>Holds what a cluster node knows about another one, or about itself.</summary>
internal sealed class ClusterPeer(ClusterEntry entry)
{
    public ClusterEntry Entry { get; set; } = entry;

    public string Id => Entry.Id;

    public bool IsVoter => Entry is { Master: null, Shards: not 0 };

    public Socket? Link { get; set; }

    public long? PingSent { get; set; }

    public long PongReceived { get; set; }

    public long LastHeard { get; set; }

    public bool IsSuspected { get; set; }

    public long? FailedSince { get; set; }

    public bool IsFailing => IsSuspected || FailedSince is not null;

    /// <summary>Gets the times at which other masters reported this node as failing.</summary>
    public Dictionary<ClusterPeer, long> Reports { get; } = [];

    /// <summary>Gets or sets the time of the last vote for one of this node's replicas.</summary>
    public long? LastVote { get; set; }
}
