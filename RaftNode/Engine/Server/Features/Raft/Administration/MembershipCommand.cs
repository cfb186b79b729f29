using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Raft.Host.Joining;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft.Administration;

/// <summary>
/// Implements RAFT.NODE, which adds a node, removes a node or changes a node's address. The reply is sent after the change commits.
/// </summary>
internal sealed class MembershipCommand(RaftView group)
{
    public Command Definition => RaftCommand.DefineRedisRaft("raft.node", -3, Node) with
    {
        Summary = "Add a node to the Raft group, remove a node, or update a node's address",
        Arguments = "(ADD | REMOVE | MOVE) id:integer [address] [client-address] [cluster-id]",
    };

    private void Node(CommandContext context)
    {
        if (context.Is(1, "ADD"u8) && context.Count is 4 or 5)
        {
            Add(context);
        }
        else if (context.Is(1, "REMOVE"u8) && context.Count == 3)
        {
            Remove(context);
        }
        else if (context.Is(1, "MOVE"u8) && context.Count == 6)
        {
            Move(context);
        }
        else
        {
            context.Fail(
                "ERR usage: RAFT.NODE ADD id address [client-address] | REMOVE id | MOVE id address client-address cluster-id"u8);
        }
    }

    private void Add(CommandContext context)
    {
        if (!RequireLeader(context) || !context.TryReadNodeId(2, out var requestedId, min: 0) || !context.TryReadAddress(3, out var peer))
        {
            return;
        }

        var client = peer;
        if (context.Count == 5 && !context.TryReadAddress(4, out client))
        {
            return;
        }

        // A joining node retries if the reply was lost. Reuse its ID, because a second node at the same address would be permanently
        // unreachable.
        var members = group.Members.Members;
        var joining = members.FirstOrDefault(
            member =>
                member.Role == MemberRole.Learner && member.Peer == peer && member.Client == client && group.GetMatchIndex(member.Id) == 0);
        var unused = members.Select(member => member.Id).Concat(group.Members.Retired).Max() + 1;
        var isRetry = joining is not null && (requestedId == 0 || requestedId == joining.Id);
        var id = isRetry ? joining!.Id : requestedId == 0 ? unused : requestedId;
        if (!group.Members.IsTaken(id) && members.FirstOrDefault(member => member.Peer == peer) is { } former)
        {
            RemoveStaleNode(context, former);
            return;
        }

        if (isRetry || TryChange(context, new AddMember(new Member(id, peer, client, MemberRole.Learner))))
        {
            ((Session)context.Client).RevealsData = true;
            context.Reply.Write(NestedReply.List((long)id, $"{group.ClusterId:x32}", MemberSetCodec.Encode(group.Members)));
        }
    }

    /// <summary>
    /// Removes the node that previously used a joining node's address and has lost its data, unless that node is still connected. The
    /// joining node then retries.
    /// </summary>
    private void RemoveStaleNode(CommandContext context, Member former)
    {
        if (group.IsConnected(former.Id))
        {
            context.Fail($"ERR node {former.Id} is already running at {former.Peer.Unbracketed}: use a different raft.port");
        }
        else if (TryChange(context, new RemoveMember(former.Id)))
        {
            context.Fail($"ERR node {former.Id} previously used this address and is being removed, try again");
        }
    }

    private void Remove(CommandContext context)
    {
        if (RequireLeader(context) && context.TryReadNodeId(2, out var id, min: 0) && TryChange(context, new RemoveMember(id)))
        {
            context.Reply.WriteOk();
        }
    }

    /// <summary>Updates a node's address. If there is no leader, the address is only used as a connection hint for the transport.</summary>
    private void Move(CommandContext context)
    {
        if (!context.TryReadNodeId(2, out var id) || !context.TryReadAddress(3, out var peer)
            || !context.TryReadAddress(4, out var client)
            || !context.TryReadClusterId(5, out var clusterId))
        {
            return;
        }

        if (clusterId != group.ClusterId || group.Members.Find(id) is not { } member)
        {
            context.Fail(clusterId == group.ClusterId && group.Members.IsTaken(id) ? JoinErrors.Removed : "ERR node id does not exist");
            return;
        }

        if (group is { IsServing: false, Leader: null })
        {
            group.Node!.Peers.AddAlternateAddress(id, peer);
            context.Reply.WriteOk();
        }
        else if (RequireLeader(context)
            && ((member.Peer == peer && member.Client == client) || TryChange(context, new MoveMember(id, peer, client))))
        {
            context.Reply.WriteOk();
        }
    }

    private bool TryChange(CommandContext context, MembershipChange change)
    {
        var error = group.Node!.Leadership!.ChangeMembers(change);
        if (error == MembershipError.None)
        {
            ((Session)context.Client).RevealsData = true;
            return true;
        }

        context.Fail(error switch
        {
            MembershipError.IdTaken => JoinErrors.IdTaken,
            MembershipError.UnknownMember => "ERR node id does not exist",
            MembershipError.TooMany => JoinErrors.TooMany,
            MembershipError.LastVoter => "ERR the last voting member can not be removed",
            MembershipError.Transferring => GracefulTransfer.InProgress,
            MembershipError.NotReady => "ERR the leader has just been elected and is not ready yet, try again",
            MembershipError.TooMuchInFlight => "ERR too many log entries are waiting to be committed, try again",
            _ => "ERR one voting change only",
        });
        return false;
    }

    private bool RequireLeader(CommandContext context)
    {
        if (!group.IsServing)
        {
            context.Fail(group.MasterAddress is { } master && group.Phase == RaftPhase.Up ? $"MOVED 0 {master.Unbracketed}"
                : group.Phase is RaftPhase.None or RaftPhase.Joining ? group.NoGroupError
                : group.NoLeaderError);
        }

        return group.IsServing;
    }
}
