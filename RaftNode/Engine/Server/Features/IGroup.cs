using RaftNode.Network;
using RaftNode.Raft.Host;
using RaftNode.Server.Requests;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Features;

/// <summary>The Raft group's part in each round of the event loop.</summary>
internal interface IGroup : IDisposable
{
    /// <summary>The first poller token of the group's sockets, which lie between those of clients and those of listeners.</summary>
    const int FirstToken = 1 << 28;

    /// <summary>The door for requests; null on a server without <c>raft.enabled</c>.</summary>
    IGroupGate? Gate { get; }

    GroupLifecycle Lifecycle { get; }

    bool IsReplica { get; }

    /// <summary>The part of the data that may leave the group.</summary>
    LogProgress Progress { get; }

    /// <summary>The metrics of the member; null without a group.</summary>
    GroupMetrics? Metrics { get; }

    /// <summary>The disk error that prevents this node from participating in the group, or null.</summary>
    string? DiskProblem { get; }

    /// <summary>Whether keys may be evicted now. In a group only a leader that takes writes evicts.</summary>
    bool MayRemove { get; }

    /// <summary>The memory of the group's log, in bytes.</summary>
    long LogBytes { get; }

    /// <summary>Whether the next round should begin at once.</summary>
    bool HasMore { get; }

    /// <summary>The time until the group needs the next round; null if it needs none.</summary>
    TimeSpan? NextDeadline { get; }

    /// <summary>Whether the handover before a shutdown is over.</summary>
    bool MayEnd { get; }

    /// <summary>Begins to hand over the lead and the clients, until <see cref="MayEnd"/>. Returns false if there is no need.</summary>
    bool TryBeginEnding();

    /// <summary>Serves a ready socket of the group: one between members, or one on which a follower forwards.</summary>
    void Serve(int token, Readiness readiness);

    /// <summary>Ends a round: after the commands have run, and before replies are sent.</summary>
    void EndRound();

    /// <inheritdoc cref="GroupNode.WriteLast"/>
    bool WriteLast();
}
