using Microsoft.Extensions.Logging;
using RaftNode.Network;
using RaftNode.Persistence.Snapshots;
using RaftNode.Raft.Host;
using RaftNode.Server.Memory;

namespace RaftNode.Server.Core;

/// <summary>The machine that a server runs on. A simulation has many of them in one process.</summary>
internal interface IMachine
{
    TimeProvider Time { get; }

    INetwork Network { get; }

    /// <summary>The clock of the data if a test holds it, else null.</summary>
    TimeProvider? TestClock => null;

    /// <summary>Whether the process is the server's alone, with its garbage collector and its allocator.</summary>
    bool OwnsProcess => true;

    /// <summary>The memory limit of the container or machine, or null if the server shares its process.</summary>
    long? MemoryBytes => null;

    /// <summary>Is cancelled when a server is killed whose process goes on.</summary>
    CancellationToken Killed => CancellationToken.None;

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

    public long? MemoryBytes => MemoryBudget.ReadSystemBytes();

    public StartThread? SnapshotThread => null;

    public Random CreateRandom() => new();

    public IGroupEnvironment EnvironmentOf(IPoller poller, ILogger log) => new GroupEnvironment(Network, poller, time, log);
}
