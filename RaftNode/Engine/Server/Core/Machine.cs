using Microsoft.Extensions.Logging;
using RaftNode.Network;
using RaftNode.Persistence.Snapshots;
using RaftNode.Raft.Host;
using RaftNode.Server.Memory;

namespace RaftNode.Server.Core;

/// <summary>Abstracts the machine that a server runs on, so that a simulation can run many servers in one process.</summary>
internal interface IMachine
{
    TimeProvider Time { get; }

    INetwork Network { get; }

    /// <summary>Gets the test-controlled clock that is used for data operations such as expiration, or null if there is none.</summary>
    TimeProvider? TestClock => null;

    /// <summary>
    /// Gets a value indicating whether the server has the process to itself, including the garbage collector and the native allocator.
    /// </summary>
    bool OwnsProcess => true;

    /// <summary>Gets the memory limit of the container or machine in bytes, or null if the server shares its process.</summary>
    long? MemoryBytes => null;

    /// <summary>Gets a token that is canceled when the server is killed while its host process keeps running.</summary>
    CancellationToken Killed => CancellationToken.None;

    /// <summary>Gets the function that starts the snapshot writer thread, or null to use an operating system thread.</summary>
    StartThread? SnapshotThread { get; }

    /// <summary>Creates the random number generator that commands use.</summary>
    Random CreateRandom();

    /// <summary>Creates the environment that a Raft node runs in.</summary>
    IRaftEnvironment CreateRaftEnvironment(IPoller poller, ILogger log);
}

/// <summary>The default <see cref="IMachine"/> implementation, which uses the real operating system.</summary>
internal sealed class Machine(TimeProvider time) : IMachine
{
    public TimeProvider Time => time;

    public INetwork Network { get; } = INetwork.Default;

    public long? MemoryBytes => MemoryBudget.ReadSystemBytes();

    public StartThread? SnapshotThread => null;

    public Random CreateRandom() => new();

    public IRaftEnvironment CreateRaftEnvironment(IPoller poller, ILogger log) => new RaftEnvironment(Network, poller, time, log);
}
