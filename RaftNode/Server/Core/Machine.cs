using Microsoft.Extensions.Logging;
using RaftNode.Consensus;
using RaftNode.Network;
using RaftNode.Persistence.Snapshots;

namespace RaftNode.Server.Core;

/// <summary>The machine that a server runs on. A simulation has many of them in one process.</summary>
internal interface IMachine
{
    TimeProvider Time { get; }

    INetwork Network { get; }

    /// <summary>Starts the thread that writes a snapshot; null for one of the system's.</summary>
    StartThread? SnapshotThread { get; }

    /// <summary>The source of chance for commands.</summary>
    Random CreateRandom();

    /// <summary>The environment of a member of a group.</summary>
    IGroupEnvironment EnvironmentOf(IPoller poller, ILogger log);
}

/// <summary>This machine.</summary>
internal sealed class Machine(TimeProvider time) : IMachine
{
    public TimeProvider Time => time;

    public INetwork Network { get; } = INetwork.OfThisSystem;

    public StartThread? SnapshotThread => null;

    public Random CreateRandom() => new();

    public IGroupEnvironment EnvironmentOf(IPoller poller, ILogger log) => new GroupEnvironment(Network, poller, time, log);
}
