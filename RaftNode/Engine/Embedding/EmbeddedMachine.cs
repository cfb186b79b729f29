using Microsoft.Extensions.Logging;
using RaftNode.Network;
using RaftNode.Persistence.Snapshots;
using RaftNode.Raft.Host;
using RaftNode.Server.Core;

namespace RaftNode.Embedding;

/// <summary>Provides the operating system services for a server that is embedded in a host process.</summary>
internal sealed class EmbeddedMachine(TimeProvider? testClock, CancellationToken killed) : IMachine
{
    private RaftEnvironment? _environment;

    public TimeProvider Time => TimeProvider.System;

    public INetwork Network { get; } = INetwork.Default;

    public TimeProvider? TestClock => testClock;

    public bool OwnsProcess => false;

    public CancellationToken Killed => killed;

    public StartThread? SnapshotThread => null;

    /// <summary>Gets a value indicating whether all background work on the Raft files has completed.</summary>
    public bool IsIdle => _environment?.IsIdle != false;

    public Random CreateRandom() => new();

    public IRaftEnvironment CreateRaftEnvironment(IPoller poller, ILogger log) =>
        _environment = new RaftEnvironment(Network, poller, Time, log);
}
