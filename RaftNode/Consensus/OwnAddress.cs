using Microsoft.Extensions.Logging;
using RaftNode.Observability;
using RaftNode.Persistence.ConsensusLog;
using RaftNode.Persistence.ConsensusLog.Disks;
using RaftNode.Raft.Membership;
using RedisLib;

namespace RaftNode.Consensus;

/// <summary>
/// Sees to it that the group knows where this member is: one that was started again elsewhere tells the leader, and a leader notes it by itself. Whoever made the
/// group may have told it of another address, so what the settings say is news only where it has changed.
/// </summary>
/// <param name="group">This server's part in the group.</param>
/// <param name="endpoints">The endpoints of this member as they are now.</param>
/// <param name="disk">Keeps what the group was told last.</param>
/// <param name="post">Has something done on the thread of the event loop.</param>
/// <param name="log">Is told when the leader cannot be.</param>
/// <param name="ending">Ends what is under way.</param>
internal sealed class OwnAddress(GroupMember group, Func<MemberEndpoints> endpoints, Func<IDisk> disk, Action<Action> post, ILogger log, CancellationToken ending)
{
    /// <summary>The interval between checks of the address: a member that has moved is missed for about as long as an election takes.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The time for which a leader is asked before it is looked whether another one leads.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>The endpoints that the settings had when the group was told last; null where nobody has noted them.</summary>
    private string? _told;
    private bool _isRead;
    private TimeSpan _nextAt;
    private long _checkedTerm;
    private bool _isTelling;

    /// <summary>Why it was not told last; the same is not logged each second.</summary>
    private string? _problem;

    /// <summary>The group knows where this server is, whatever its settings say.</summary>
    public void Told(MemberEndpoints now)
    {
        _isRead = true;
        if (_told == now.Text)
        {
            return;
        }

        _told = now.Text;
        try
        {
            AddressFile.Write(disk(), now.Text);
        }
        catch (IOException problem)
        {
            // After another start it is told once more, which changes nothing where it is right.
            log.AddressNotNoted(problem.Message);
        }
    }

    /// <summary>Looks whether the group knows where this member is, if it is time.</summary>
    public void Step(TimeSpan now)
    {
        // A new leader checks at once: the other members redirect to its address in the log.
        if (group.HasReadyMaster && _checkedTerm != group.Term)
        {
            (_checkedTerm, _nextAt) = (group.Term, now);
        }

        if (now < _nextAt || _isTelling || group.Members.Find(group.Id) is not { } known)
        {
            return;
        }

        _nextAt = now + Interval;
        _told = _isRead ? _told : AddressFile.Read(disk());
        _isRead = true;
        var own = endpoints();
        if (own.Text == _told)
        {
            return;
        }

        var (peer, client) = own.PlaceOf(known);
        if ((known.Peer == peer && known.Client == client) || (_told is null && !own.IsAnnounced))
        {
            Told(own);
        }
        else if (group.IsServing)
        {
            group.Change(new MoveMember(group.Id, peer, client));
        }
        else if (group.Leader is { } leader && leader.Id != group.Id)
        {
            Tell([leader.Client], own with { Peer = peer, Client = client }, Patience, static _ => { });
        }
    }

    /// <summary>Tells other servers, one after the other until one of this group has heard it.</summary>
    /// <param name="addresses">Their addresses for clients.</param>
    /// <param name="own">The endpoints of this server.</param>
    /// <param name="limit">The time that the telling may take.</param>
    /// <param name="done">Told what came of it.</param>
    public void Tell(IReadOnlyList<HostAndPort> addresses, MemberEndpoints own, TimeSpan limit, Action<GroupAnswer<string>> done)
    {
        _isTelling = true;
        var command = RedisCommand.Create("RAFT.NODE", "MOVE", (long)group.Id, own.Peer.ToString(), own.Client.ToString(), $"{group.ClusterId:x32}");
        var request = new GroupRequest<string>(own.Password, command, static reply => reply.AsString());
        _ = Task.Run(async () =>
        {
            var answer = await request.AskAsync(addresses, limit, Failed, ending).ConfigureAwait(false);
            post(() =>
            {
                _isTelling = false;
                done(answer);
            });
        });
    }

    private void Failed(string address, string problem)
    {
        if (_problem != problem)
        {
            _problem = problem;
            log.AddressNotTold(address, problem);
        }
    }
}
