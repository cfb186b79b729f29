using System.Runtime.InteropServices;

namespace Simulation.Tests.Failover;

internal enum Process : byte { Down, Loading, Up }

internal enum Copy : byte { None, Partial, Whole }

/// <summary>The last step that a node's script completed in a procedure of several steps.</summary>
internal enum Progress : byte { Idle, Chosen, Candidate, Claimed, Prepared, HandingOver, HandedOver, Leaving }

/// <summary>The state of the sentinel that leads a failover.</summary>
internal enum Leader : byte { None, Selected, Waiting }

/// <summary>The record on a node's volume. The offset is stored as the set of writes that it covers.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct NodeRecord
{
    public byte Epoch;
    public byte Primary;
    public byte Offset;
    public Copy Copy;
    public bool IsConfirmed;
}

/// <summary>A data node. Each set of writes is a bit mask, in which the lowest bit stands for the initial data.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct Node
{
    // The volume, which survives a restart.
    public NodeRecord Record;
    public byte Disk;
    public bool HasIntent;

    // The server. A primary is open if it serves replicas, and writable if it's also not paused.
    public Process Process;
    public byte Data;
    public bool IsPrimary;
    public bool IsOpen;
    public bool IsPaused;
    public byte Source;
    public bool HasOffset;
    public bool IsRewriting;

    // The script. An eligible replica can be the successor in a handover. Sentinel or Cluster can promote one that's promotable.
    public Progress Progress;
    public byte Successor;
    public bool IsStopping;
    public bool IsEligible;
    public bool IsPromotable;
    public bool HasClaimed;
    public bool MayAnnounce;

    // The network.
    public bool IsCut;
    public bool IsAddressReused;

    // The checker's own bookkeeping, which the protocol never reads: the writes that have ever reached this node, the writes that Redis
    // may lose by promoting it, and whether it's a primary that was cut off and may have been replaced.
    public byte Received;
    public byte Excused;
    public bool IsIsolated;
}

/// <summary>The state outside the data nodes. The monitors are the sentinels, or the primaries of a cluster's other shards.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct World
{
    // What a majority of the monitors believe.
    public byte Named;
    public bool IsSuspected;
    public bool HasNotice;

    // The sentinel that leads a failover, and the promotion that it saved but didn't publish before it died.
    public Leader Leader;
    public byte Selected;
    public byte Unpublished;
    public bool IsLeaderDead;
    public bool AreMonitorsStopped;

    // The highest epoch that any node has claimed, which stands for the clock.
    public byte Epoch;

    // The acknowledged writes that must survive, and how much of each bound has been used.
    public byte Required;
    public byte Writes;
    public byte Operations;
    public byte Faults;

    // The epoch of the last write, the last primary if no record names it yet, and whether the primary's own copy has been damaged.
    public byte WriteEpoch;
    public byte UnclaimedPrimary;
    public bool IsPrimaryDamaged;
}

/// <summary>The size of a search. An operation is a graceful stop or a planned failover.</summary>
internal sealed record Bounds(int Nodes, int Writes, int Operations, int Faults);
