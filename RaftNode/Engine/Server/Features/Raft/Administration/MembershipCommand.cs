using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Raft.Host.Joining;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft.Administration;

/// <summary>RAFT.NODE adds, removes and moves members. The reply waits until the change is committed.</summary>
internal sealed class MembershipCommand(GroupView group)
{
    public Command Row => RaftRow.OfRedisRaft("raft.node", -3, Node) with
    {
        Summary = "Add a server to the group, remove one, or say where one is now",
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

        // A server whose reply was lost asks again, and keeps its id: a second member at its address would be missing for ever.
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

    /// <summary>Removes the member that had a newcomer's address and has lost its data. The newcomer then asks again.</summary>
    private void MakeRoom(CommandContext context, Member former)
    {
        if (group.IsConnected(former.Id))
        {
            context.Fail($"ERR member {former.Id} is at {former.Peer.Unbracketed} and answers: another server needs another raft.port");
        }
        else if (TryChange(context, new RemoveMember(former.Id)))
        {
            context.Fail($"ERR member {former.Id} was at this address and is removed now, try again");
        }
    }

    private void Remove(CommandContext context)
    {
        if (RequireLeader(context) && context.TryReadMemberId(2, out var id, least: 0) && TryChange(context, new RemoveMember(id)))
        {
            context.Reply.WriteOk();
        }
    }

    /// <summary>Takes a member's new address. Without a leader it is only a hint for the transport.</summary>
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
            ChangeRefusal.TooMuchInFlight => "ERR too much waits to be committed, try again",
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
