using System.Text;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Core.Roles;
using RaftNode.Raft.Host;
using RaftNode.Raft.Transport;
using RaftNode.Server.Features;
using RaftNode.Server.Features.Raft.Caches;
using RaftNode.Server.Sessions;
using RedisLib.Resp;
using Simulation.World;

namespace Simulation.Mutants;

/// <summary>
/// Mutants in which the leader exposes a write as soon as a majority has it, without waiting for near caches to acknowledge the
/// invalidation.
/// </summary>
internal static class EarlyRelease
{
    /// <summary>
    /// Returns the server's Raft node if it is a leader that is waiting for a cache acknowledgment; otherwise, <see langword="null"/>.
    /// </summary>
    private static RaftHost? WaitingLeader(ServerContext? server) =>
        server?.Services.Raft.Lifecycle.Node is { Leadership.Leases.Deadline: not null, Core.IsEstablishedLeader: true } node ? node : null;

    /// <summary>Returns the commit index that the leader would have if it didn't wait for near caches.</summary>
    private static long GetQuorumIndex(RaftCore core) => !core.AreMembersCommitted ? core.Commit
        : Math.Max(
            core.Commit,
            Quorum.GetMajorityValue([core.PersistedIndex, .. core.Progress.Where(one => one.IsVoter).Select(one => one.Match)]));

    internal sealed class OfWrites : Mutant
    {
        public override bool NeedsCaches => true;

        public override void AfterIteration(ServerContext server)
        {
            if (WaitingLeader(server) is { } node)
            {
                server.Held.Release(new CommitBarrier(GetQuorumIndex(node.Core), Read: 0, Invalidation: long.MaxValue));
            }
        }
    }

    internal class OfCommands(params string[] names) : TrackingMutant
    {
        public override void AfterIteration(ServerContext server)
        {
            base.AfterIteration(server);
            server.Services.Observer.Executed ??= (Session session, in RespRequest request, IReadOnlyList<int> _) =>
            {
                if (WaitingLeader(server) is { Leadership: { HasUnproposed: false } lead, Core: { HasLease: true } core }
                    && GetQuorumIndex(core) >= lead.ChangedIndex && names.Contains(Encoding.ASCII.GetString(request[0]))
                    && Overtakes(request[1]))
                {
                    session.RevealsData = false;
                }
            };
        }

        protected virtual bool Overtakes(ReadOnlySpan<byte> key) => true;
    }

    /// <summary>A mutant that replies early to reads of keys that have no pending cache invalidation.</summary>
    internal sealed class OfOtherKeys() : OfCommands("GET", "LRANGE", "XRANGE")
    {
        private readonly List<(string Key, LeasedCache Cache, long Number)> _open = [];

        protected override void Invalidate(LeasedCache cache, ReadOnlySpan<byte> key, Session? changer)
        {
            cache.Invalidate(key, changer);
            _open.Add((Encoding.ASCII.GetString(key), cache, cache.Lease.Sent));
        }

        protected override bool Overtakes(ReadOnlySpan<byte> key)
        {
            var name = Encoding.ASCII.GetString(key);
            _open.RemoveAll(sent => sent.Number <= sent.Cache.Lease.Acknowledged || !sent.Cache.HasLease);
            return !_open.Exists(sent => sent.Key == name);
        }
    }

    internal sealed class ToFollowers : Mutant
    {
        private readonly Dictionary<object, ServerContext> _servers = [];

        public override bool NeedsCaches => true;

        public override void AfterIteration(ServerContext server) => _servers[server.Machine] = server;

        public override IPeers Wrap(IPeers peers, PeerInbox inbox, SimulatedMachine machine) => new MutantPeers(
            peers,
            message => WaitingLeader(_servers.GetValueOrDefault(machine)) is { } node ? LeakCommitIndex(message, node.Core) : message,
            _ => { });

        private static RaftMessage LeakCommitIndex(RaftMessage message, RaftCore core) => message switch
        {
            HeartbeatRequest heartbeat => heartbeat with { LeaderCommit = GetQuorumIndex(core) },
            ReadIndexReply read => read with { Index = GetQuorumIndex(core) },
            _ => message,
        };
    }
}
