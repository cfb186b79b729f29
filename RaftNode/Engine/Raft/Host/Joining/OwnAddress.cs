using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Wal;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Raft.Host.Joining;

/// <summary>
/// Keeps this member's address in the log up to date. RAFT.CLUSTER CREATE may have named another address than the settings do, so only a
/// change of the settings is announced.
/// </summary>
internal sealed class OwnAddress(GroupLifecycle lifecycle, BackgroundWork requests, GroupContext context)
{
    /// <summary>The interval between checks: a member that has moved is missed for about as long as an election takes.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The time for which one leader is tried. Another member may lead by then.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>The endpoints of the settings at the last announcement; null if none is recorded.</summary>
    private string? _announced;
    private bool _isRead;
    private TimeSpan _nextAt;
    private long _checkedTerm;
    private bool _isAnnouncing;
    private string? _loggedProblem;

    /// <summary>Records that the present settings need no announcement.</summary>
    public void NoteAnnounced()
    {
        (_announced, _isRead) = (lifecycle.Endpoints.Text, true);
        try
        {
            AddressFile.Write(lifecycle.Disk!, _announced);
        }
        catch (IOException problem)
        {
            // The next start announces the address once more, which does no harm.
            context.Logger.AddressNotNoted(problem.Message);
        }
    }

    /// <summary>If this machine has a new address, looks there too for the members that shared the old one.</summary>
    public void SeekNeighbours(GroupNode node)
    {
        var host = lifecycle.Endpoints.Peer.Host;
        if (node.Core.Members.Find(node.Core.Id) is { } former && former.Peer.Host != host)
        {
            foreach (var other in node.Core.Members.Members.Where(other => other.Id != former.Id && other.Peer.Host == former.Peer.Host))
            {
                node.Peers.MayBeAt(other.Id, other.Peer with { Host = host });
            }
        }
    }

    /// <summary>Checks the address at intervals, and after each election: followers redirect to the leader's address in the log.</summary>
    public void Step(GroupNode node)
    {
        var (core, now) = (node.Core, context.Now);
        if (_checkedTerm != core.Term && core.HasEstablishedLeader)
        {
            (_checkedTerm, _nextAt) = (core.Term, now);
        }

        if (now < _nextAt || _isAnnouncing || core.Members.Find(core.Id) is not { } known)
        {
            return;
        }

        _nextAt = now + Interval;
        _announced = _isRead ? _announced : AddressFile.Read(lifecycle.Disk!);
        _isRead = true;
        var own = lifecycle.Endpoints;
        if (own.Text == _announced)
        {
            return;
        }

        var (peer, client) = own.PlaceOf(known);
        if ((known.Peer == peer && known.Client == client) || (_announced is null && !own.IsAnnounced))
        {
            NoteAnnounced();
        }
        else if (node.Lead is { } lead)
        {
            lead.ChangeMembers(new MoveMember(core.Id, peer, client));
        }
        else if (core.Members.Find(core.Leader) is { } leader && leader.Id != core.Id)
        {
            var address = lifecycle.ClientAddressOf(leader, own.RequestTls is not null);
            Announce([address], own with { Peer = peer, Client = client }, Patience, static _ => { });
        }
    }

    /// <summary>Sends this member's endpoints to client addresses in turn, until a member of its group has taken them.</summary>
    public void Announce(IReadOnlyList<HostAndPort> addresses, MemberEndpoints own, TimeSpan limit, Action<GroupAnswer<string>> done)
    {
        _isAnnouncing = true;
        var (id, cluster, ending) = ((long)lifecycle.Identity.MemberId, $"{lifecycle.Identity.ClusterId:x32}", lifecycle.Ending);
        string[] command = ["RAFT.NODE", "MOVE", $"{id}", own.Peer.ToString(), own.Client.ToString(), cluster];
        var request = new GroupRequest<string>(own.Credentials, command, static reply => reply.AsString()) { Tls = own.RequestTls };
        requests.BeginRequest(() => request.AskAsync(addresses, limit, LogOnce, ending), outcome =>
        {
            _isAnnouncing = false;
            done(outcome);
        });
    }

    private void LogOnce(string address, string problem)
    {
        if (_loggedProblem != problem)
        {
            _loggedProblem = problem;
            context.Logger.AddressNotTold(address, problem);
        }
    }
}
