using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Wal;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Raft.Host.Joining;

/// <summary>
/// Keeps this node's addresses in the Raft membership up to date. An address is announced only when the settings change, because
/// RAFT.CLUSTER CREATE may have specified a different address than the settings do.
/// </summary>
internal sealed class AddressAnnouncer(RaftLifecycle lifecycle, BackgroundWork requests, RaftContext context)
{
    /// <summary>
    /// The interval between address checks. With this value, an address change is detected in about the time that an election takes.
    /// </summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The timeout for announcing the address to one leader. After this time, a different node may be the leader.</summary>
    private static readonly TimeSpan AnnounceTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The configured endpoints at the time of the last announcement, or null if no announcement is recorded.</summary>
    private string? _announced;
    private bool _isRead;
    private TimeSpan _nextAt;
    private long _checkedTerm;
    private bool _isAnnouncing;
    private string? _loggedError;

    /// <summary>Records on disk that the currently configured endpoints don't need to be announced.</summary>
    public void MarkAnnounced()
    {
        (_announced, _isRead) = (lifecycle.Endpoints.Text, true);
        try
        {
            AddressFile.Write(lifecycle.Disk!, _announced);
        }
        catch (IOException error)
        {
            // The only consequence is that the address is announced again after a restart, which is harmless.
            context.Logger.AddressNotNoted(error.Message);
        }
    }

    /// <summary>
    /// Adds this node's new host as an alternate address for the nodes that shared its previous host. Does nothing if the host hasn't
    /// changed.
    /// </summary>
    public void AddAlternateAddresses(RaftHost node)
    {
        var host = lifecycle.Endpoints.Peer.Host;
        if (node.Core.Members.Find(node.Core.Id) is { } former && former.Peer.Host != host)
        {
            foreach (var other in node.Core.Members.Members.Where(other => other.Id != former.Id && other.Peer.Host == former.Peer.Host))
            {
                node.Peers.AddAlternateAddress(other.Id, other.Peer with { Host = host });
            }
        }
    }

    /// <summary>
    /// Checks whether this node's address needs to be announced. The check runs periodically and after each election, because followers
    /// redirect clients to the leader's recorded address.
    /// </summary>
    public void Step(RaftHost node)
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

        var (peer, client) = own.ResolveAddresses(known);
        if ((known.Peer == peer && known.Client == client) || (_announced is null && !own.IsAdvertised))
        {
            MarkAnnounced();
        }
        else if (node.Leadership is { } leadership)
        {
            leadership.ChangeMembers(new MoveMember(core.Id, peer, client));
        }
        else if (core.Members.Find(core.Leader) is { } leader && leader.Id != core.Id)
        {
            var address = lifecycle.GetClientAddress(leader, own.RequestTls is not null);
            Announce([address], own with { Peer = peer, Client = client }, AnnounceTimeout, static _ => { });
        }
    }

    /// <summary>
    /// Sends this node's endpoints to each of the specified client addresses in turn, until a node in its Raft group accepts them.
    /// </summary>
    public void Announce(IReadOnlyList<HostAndPort> addresses, NodeEndpoints own, TimeSpan limit, Action<PeerResult<string>> done)
    {
        _isAnnouncing = true;
        var (id, cluster, ending) = ((long)lifecycle.Identity.MemberId, $"{lifecycle.Identity.ClusterId:x32}", lifecycle.Stopping);
        string[] command = ["RAFT.NODE", "MOVE", $"{id}", own.Peer.ToString(), own.Client.ToString(), cluster];
        var request = new PeerRequest<string>(own.Credentials, command, static reply => reply.AsString()) { Tls = own.RequestTls };
        requests.BeginRequest(() => request.SendAsync(addresses, limit, LogOnce, ending), result =>
        {
            _isAnnouncing = false;
            done(result);
        });
    }

    private void LogOnce(string address, string error)
    {
        if (_loggedError != error)
        {
            _loggedError = error;
            context.Logger.AddressNotTold(address, error);
        }
    }
}
