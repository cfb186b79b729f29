using RaftNode.Network;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport;

namespace Simulation.World;

/// <summary>The peer transport of a simulated machine.</summary>
internal sealed class SimulatedPeers(SimulatedMachine machine, Action<RaftMessage> send) : IPeers
{
    public TimeSpan? NextDeadline => null;

    public IReadOnlyList<PeerStatistics> Statistics => [];

    public string? PermanentError => null;

    public bool IsConnected(ulong id) => true;

    public void SetMembers(MemberSet members, bool areLatest)
    {
        // The simulated network routes by node ID, so it doesn't need the membership.
    }

    public void AddAlternateAddress(ulong id, HostAndPort address)
    {
        // The simulated network routes by node ID, so it doesn't need addresses.
    }

    public void Send(RaftMessage message)
    {
        if (machine.IsAlive)
        {
            send(message);
        }
    }

    public void Ready(int token, Readiness readiness, TimeSpan now) =>
        throw new NotSupportedException("Simulated nodes don't use sockets for Raft messages.");

    public void Advance(TimeSpan now)
    {
        // The simulated transport has no timers.
    }

    public void Flush(TimeSpan now)
    {
        // Messages are sent immediately, so there is nothing to flush.
    }

    public void Dispose()
    {
        // The simulated transport has no sockets to close.
    }
}
