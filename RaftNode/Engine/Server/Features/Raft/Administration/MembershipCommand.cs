using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Raft.Host.Joining;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft.Administration;

/// <summary>
/// Implements RAFT.NODE, which adds a node, removes a node or changes a node's address. The reply is sent after the change commits.
/// </summary>
internal sealed class MembershipCommand(GroupView group)
{
    public Command Row => RaftRow.OfRedisRaft("raft.node", -3, Node) with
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
                "ERR RAFT.NODE supports ADD id address [client-address] / REMOVE id / MOVE id address client-address cluster-id only"u8);
        }
    }

    private void Add(CommandContext context)
    {
        if (!RequireLeader(context) || !context.TryReadMemberId(2, out var wanted, least: 0) || !context.TryReadAddress(3, out var peer))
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
        var awaited = members.FirstOrDefault(
            member => member.Role == MemberRole.Learner && member.Peer == peer && member.Client == client && group.MatchOf(member.Id) == 0);
        var unused = members.Select(member => member.Id).Concat(group.Members.Retired).Max() + 1;
        var isAwaited = awaited is not null && (wanted == 0 || wanted == awaited.Id);
        var id = isAwaited ? awaited!.Id : wanted == 0 ? unused : wanted;
        if (!group.Members.IsTaken(id) && members.FirstOrDefault(member => member.Peer == peer) is { } former)
        {
            MakeRoom(context, former);
            return;
        }

        if (isAwaited || TryChange(context, new AddMember(new Member(id, peer, client, MemberRole.Learner))))
        {
            ((Session)context.Client).TellsOfData = true;
            context.Reply.Write(NestedReply.List((long)id, $"{group.ClusterId:x32}", MemberSetCodec.Encode(group.Members)));
        }
    }

    /// <summary>
    /// Removes the node that previously used a joining node's address and has lost its data, unless that node is still connected. The
    /// joining node then retries.
    /// </summary>
    private void MakeRoom(CommandContext context, Member former)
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
        if (RequireLeader(context) && context.TryReadMemberId(2, out var id, least: 0) && TryChange(context, new RemoveMember(id)))
        {
            context.Reply.WriteOk();
        }
    }

    /// <summary>Updates a node's address. If there is no leader, the address is only used as a connection hint for the transport.</summary>
    private void Move(CommandContext context)
    {
        if (!context.TryReadMemberId(2, out var id) || !context.TryReadAddress(3, out var peer)
            || !context.TryReadAddress(4, out var client)
            || !context.TryReadClusterId(5, out var clusterId))
        {
            return;
        }

        if (clusterId != group.ClusterId || group.Members.Find(id) is not { } member)
        {
            context.Fail(clusterId == group.ClusterId && group.Members.IsTaken(id) ? GroupRefusals.Removed : "ERR node id does not exist");
            return;
        }

        if (group is { IsServing: false, Leader: null })
        {
            group.Node!.Peers.MayBeAt(id, peer);
            context.Reply.WriteOk();
        }
        else if (RequireLeader(context)
            && ((member.Peer == peer && member.Client == client) || TryChange(context, new MoveMember(id, peer, client))))
        {
            context.Reply.WriteOk();
        }
    }

    private bool TryChange(CommandContext context, MembersChange change)
    {
        var refusal = group.Node!.Lead!.ChangeMembers(change);
        if (refusal == ChangeRefusal.None)
        {
            ((Session)context.Client).TellsOfData = true;
            return true;
        }

        context.Fail(refusal switch
        {
            ChangeRefusal.IdTaken => GroupRefusals.IdTaken,
            ChangeRefusal.UnknownMember => "ERR node id does not exist",
            ChangeRefusal.TooMany => GroupRefusals.TooMany,
            ChangeRefusal.LastVoter => "ERR the last voting member can not be removed",
            ChangeRefusal.Transferring => Handover.InProgress,
            ChangeRefusal.NotReady => "ERR the leader has just been elected and is not ready yet, try again",
            ChangeRefusal.TooMuchInFlight => "ERR too many log entries are waiting to be committed, try again",
            _ => "ERR one voting change only",
        });
        return false;
    }

    private bool RequireLeader(CommandContext context)
    {
        if (!group.IsServing)
        {
            context.Fail(group.MasterAddress is { } master && group.Phase == GroupPhase.Up ? $"MOVED 0 {master.Unbracketed}"
                : group.Phase is GroupPhase.None or GroupPhase.Joining ? group.NoGroupError
                : group.NoLeaderError);
        }

        return group.IsServing;
    }
}
