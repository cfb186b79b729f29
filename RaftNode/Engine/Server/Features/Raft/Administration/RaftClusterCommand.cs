using System.Security.Cryptography;
using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Features.Raft.Administration;

/// <summary>
/// Implements RAFT.CLUSTER, which creates or joins a Raft group. The reply is delayed until the group is ready for the next command of a
/// setup script.
/// </summary>
internal sealed class RaftClusterCommand(
    RaftLifecycle lifecycle, RaftView group, RaftHostSettings settings, RaftBlockedClients waits, StoreState state)
{
    /// <summary>
    /// The time, in milliseconds, allowed for running nodes to connect to or reject each other. This usually takes only a few milliseconds.
    /// </summary>
    private const long ConnectTimeout = 1000;

    public Command Definition => RaftCommand.DefineRedisRaft("raft.cluster", -2, Cluster) with
    {
        Summary = "Create a single-node Raft group (INIT), create a group with a list of initial nodes (CREATE), "
            + "or join or rejoin an existing group (JOIN)",
        Arguments = "(INIT | CREATE | JOIN) [argument...]",
    };

    private bool IsSoleVoter => group.Members.VoterCount == 1 && group.Members.IsVoter(group.Id);

    private void Cluster(CommandContext context)
    {
        if (context.Is(1, "INIT"u8) && context.Count <= 3)
        {
            Initialize(context);
        }
        else if (context.Is(1, "CREATE"u8) && context.Count >= 7 && (context.Count - 4) % 3 == 0)
        {
            Create(context);
        }
        else if (context.Is(1, "JOIN"u8) && context.Count >= 3)
        {
            Join(context);
        }
        else
        {
            context.Fail("ERR usage: RAFT.CLUSTER INIT [id] | CREATE id own-id (id address client-address)... | JOIN address..."u8);
        }
    }

    private void Initialize(CommandContext context)
    {
        var clusterId = BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(2 * sizeof(ulong)));
        if (RequireNoGroup(context) && (context.Count == 2 || context.TryReadClusterId(2, out clusterId)))
        {
            var own = new Member((ulong)Math.Max(1, settings.Id), lifecycle.Endpoints.Peer, lifecycle.Endpoints.Client, MemberRole.Voter);
            ReplyToBootstrap(context, lifecycle.Bootstrap(clusterId, own.Id, MemberSet.Create([own])));
        }
    }

    private void Create(CommandContext context)
    {
        if (!RequireNoGroup(context) || !context.TryReadClusterId(2, out var clusterId) || !context.TryReadNodeId(3, out var own))
        {
            return;
        }

        var members = new List<Member>();
        for (var i = 4; i < context.Count; i += 3)
        {
            if (!context.TryReadNodeId(i, out var id) || !context.TryReadAddress(i + 1, out var peer)
                || !context.TryReadAddress(i + 2, out var client))
            {
                return;
            }

            members.Add(new Member(id, peer, client, MemberRole.Voter));
        }

        if (members.Count > MemberSet.MaxMembers || members.DistinctBy(member => member.Id).Count() < members.Count
            || members.TrueForAll(member => member.Id != own))
        {
            context.Fail("ERR invalid members: ids must be unique, include this node's id and not exceed the maximum group size"u8);
            return;
        }

        ReplyToBootstrap(context, lifecycle.Bootstrap(clusterId, own, MemberSet.Create(members)));
    }

    private void ReplyToBootstrap(CommandContext context, string? error)
    {
        if (error is not null)
        {
            context.Fail(error);
            return;
        }

        var start = state.RealNow;
        waits.Await(context, () => IsElectionOver(state.RealNow - start) ? $"OK {group.ClusterId:x32}" : null);
    }

    private void Join(CommandContext context)
    {
        // A node without a leader may rejoin, because its address and those of its peers may have changed. A sole voter is excluded because
        // it is about to become the leader.
        var isMember = group is { Phase: RaftPhase.Up or RaftPhase.Loading, Node: not null, Leader: null } && !IsSoleVoter;
        if (!isMember && group.Phase != RaftPhase.Joining && !RequireNoGroup(context))
        {
            return;
        }

        var addresses = new List<HostAndPort>();
        for (var i = 2; i < context.Count; i++)
        {
            if (!context.TryReadAddress(i, out var address))
            {
                return;
            }

            addresses.Add(address);
        }

        // Ignore this node's own address, because setup scripts usually pass the same list to every node.
        addresses.RemoveAll(lifecycle.Endpoints.IsOwn);
        if (addresses.Count == 0)
        {
            context.Fail("ERR a node cannot join itself: specify the address of another node in the group"u8);
            return;
        }

        if (isMember)
        {
            waits.Await(context, done => lifecycle.Joining.Rejoin(addresses, done), GetRejoinReply);
        }
        else
        {
            waits.Await(context, done => lifecycle.Joining.Join(addresses, done), GetJoinReply);
        }
    }

    /// <summary>
    /// Returns whether a leader is ready or the wait for one has timed out. Setup scripts configure nodes one at a time, so the first nodes
    /// must not wait for a majority.
    /// </summary>
    private bool IsElectionOver(long waited) =>
        group.HasReadyMaster || waited >= ConnectTimeout + (group.ReachesMajority ? 2L * settings.LeaderlessMilliseconds : 0);

    /// <summary>
    /// Returns the reply to JOIN after the group has accepted this node, or null to keep waiting for the node to become a voter.
    /// </summary>
    private string? GetJoinReply(long waited) =>
        group is { HasReadyMaster: true, Node.Core.AreMembersCommitted: true } && group.Members.IsVoter(group.Id) ? "OK"
        : waited >= ConnectTimeout && GetExclusionError() is { } error ? error
        : waited < settings.JoinMilliseconds ? null
        : $"ERR joined the group as node {group.Id}, but did not catch up within raft.join-timeout. The node keeps trying: "
            + "use RAFT.INFO to check whether it can reach the leader";

    private string? GetRejoinReply(long waited) => IsElectionOver(waited) ? GetExclusionError() ?? "OK" : null;

    private string? GetExclusionError() => group is { Leader: null, Node.Peers.PermanentError: { } reason }
        ? $"ERR joined the group as node {group.Id}, but cannot communicate with any other node: {reason}. Fix this and restart the node"
        : null;

    private bool RequireNoGroup(CommandContext context)
    {
        if (group.Phase == RaftPhase.None)
        {
            return true;
        }

        context.Fail(group.Phase switch
        {
            RaftPhase.Joining => "ERR Already joining a cluster",
            RaftPhase.Removed => RaftView.RemovedError,
            _ => "ERR Already cluster member",
        });
        return false;
    }
}
