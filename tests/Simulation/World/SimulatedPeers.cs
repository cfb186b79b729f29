using RaftNode.Network;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport;

namespace Simulation.World;

/// <summary>The way of a machine to the others.</summary>
internal sealed class SimulatedPeers(SimulatedMachine machine, Tuning tuning, Action<RaftMessage> send) : IPeers
{
    public TimeSpan? NextDeadline => null;

    public IReadOnlyList<PeerStatistics> Statistics => [];

    public int OldestVersion => tuning.OldestVersion;

    public string? Exclusion => null;

    public void RequireVersion(int version) => ArgumentOutOfRangeException.ThrowIfGreaterThan(version, OldestVersion);

    public bool IsConnected(ulong id) => true;

    public void SetMembers(MemberSet members, bool areLatest)
    {
        // The network finds whoever a message is for.
    }

    public void MayBeAt(ulong id, HostAndPort address)
    {
        // The same.
    }

    public void Send(RaftMessage message)
    {
        if (machine.IsAlive)
        {
            send(message);
        }
    }

    public void Ready(int token, Readiness readiness, TimeSpan now) => throw new NotSupportedException("There are no sockets between members in a simulation.");

    public void Advance(TimeSpan now)
    {
        // Nothing is done by the clock.
    }

    public void Flush(TimeSpan now)
    {
        // Nothing waits.
    }

    public void Dispose()
    {
        // There is nothing to close.
    }
}
