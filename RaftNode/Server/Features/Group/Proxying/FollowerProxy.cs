using RaftNode.Commands;
using RaftNode.Consensus;
using RaftNode.Raft.Membership;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Group.Proxying;

/// <summary>
/// Forwards commands on data to the leader (<c>raft.follower-proxy</c>), and publications in any case. A transaction stays here until EXEC,
/// so that no part of it is lost with a leader. The leader watches the client's keys.
/// </summary>
internal sealed class FollowerProxy(ProxyConnections connections, GroupView group, ServerContext server)
{
    private readonly GroupSettings _settings = server.Configuration.Group;
    private readonly Outputs _outputs = server.Outputs;
    private readonly StoreState _state = server.State;

    private static ReadOnlySpan<byte> TransactionFailed => "EXECABORT Transaction discarded because of previous errors."u8;

    private long _leaderSeenAt;

    /// <summary>Whether another server leads.</summary>
    private bool HasLeader => group.Leader is { } leader && leader.Id != group.Id;

    /// <summary>Whether there is no leader just now, and one may be elected any moment: requests wait for it.</summary>
    public bool AwaitsLeader =>
        _settings.IsProxy && group is { IsServing: false, Phase: GroupPhase.Up } && !HasLeader
            && _state.RealNow - _leaderSeenAt < _settings.LeaderlessMilliseconds;

    /// <summary>Whether forwarding is available to a client for a command.</summary>
    public bool Serves(Session session, Command command) =>
        (_settings.IsProxy || ForwardsWithoutProxy(session, command))
            && GroupSession.Of(session).Forwarding != Forwarding.No
            && group is { IsServing: false, Phase: GroupPhase.Up } && (HasLeader || AwaitsLeader);

    /// <summary>Whether a command goes to the leader, given that <see cref="Serves"/> holds.</summary>
    public static bool IsForLeader(Session session, Command command, bool needsLeadersData) => session.Transaction is null
        ? needsLeadersData || command.Name is "watch" or WaitCommand.Name
        : command.Name == Transaction.ExecName && (needsLeadersData || GroupSession.Of(session).Proxy is { Watches: true });

    /// <summary>Drops a client's failed connection, so that its next request tries the leader again.</summary>
    public void DropFailedConnection(Session session)
    {
        if (GroupSession.Of(session).Proxy is { Problem: not null } connection)
        {
            connections.Statistics.FailedRequests++;
            connections.Close(connection);
        }
    }

    /// <summary>Sends the requests of this round.</summary>
    public void Step()
    {
        var leader = group.Leader;
        _leaderSeenAt = _settings.IsProxy && leader is not null ? _state.RealNow : _leaderSeenAt;
        connections.Step(leader);
    }

    /// <summary>Closes a connection before a local command if it has failed, this server leads, or the client stops watching.</summary>
    public void CloseIfUnneeded(ProxyConnection connection, Command command)
    {
        if (group.IsServing || connection.Problem is not null || (connection.Watches && command.Name is "discard" or "unwatch" or "reset"))
        {
            connections.Close(connection);
        }
    }

    /// <summary>Forwards a request, or answers why the leader cannot be reached.</summary>
    /// <returns>False if the client is held until its connection can take the request.</returns>
    public bool TryForward(Session session, Command command, in RespRequest request, RespWriter reply)
    {
        if (Connect(session, group.Leader!) is { } owed)
        {
            GroupSession.Of(session).Proxy!.HoldClient(owed);
            return false;
        }

        Forward(session, command, request, reply);
        return true;
    }

    /// <summary>Takes the next step towards a connection with the client's protocol and database.</summary>
    /// <returns>Null if the connection is ready or has failed; else the number of owed replies at which to try again.</returns>
    private int? Connect(Session session, Member leader)
    {
        var tls = server.Settings.PrefersTls ? server.Settings.TlsContext : null;
        if (GroupSession.Of(session).Proxy is { } earlier
            && ((!earlier.LeadsTo(leader) || (earlier.Tls is null && tls is not null)) || earlier.User != session.User.Name))
        {
            if (!earlier.IsQuiet)
            {
                return 0;
            }

            connections.Close(earlier);
        }

        var connection = GroupSession.Of(session).Proxy ?? connections.Open(session, leader, group.AddressOf(leader, tls is not null), tls);
        if (connection.Problem is not null || !connection.IsConnected)
        {
            return connection.Problem is null ? 0 : null;
        }

        if (!connection.Exchange.IsPreparedFor(session.Version, session.Database))
        {
            connection.Exchange.Prepare(session.Version, session.Database, server.Settings.MemberCredentials, connection.User);
            connections.SendLater(connection);
            return 0;
        }

        return ProxyConnections.IsFull(connection) ? ProxyConnections.MaxOwed / 2 : null;
    }

    private void Forward(Session session, Command command, in RespRequest request, RespWriter reply)
    {
        GroupSession.Of(session).IsReadRefused = false;

        // Later reads at this follower have to see this write.
        GroupSession.Of(session).ConfirmedReads = default;
        if (session.Transaction is { } transaction)
        {
            Forward(session, transaction, reply);
        }
        else if (!TryRefuse(session, reply))
        {
            var connection = GroupSession.Of(session).Proxy!;
            var mayTakeLong = command.Flags.Has(CommandFlags.Blocking) || command.Name == WaitCommand.Name
                || request.Bytes >= _settings.LongRequestBytes;
            var answered = server.Tracking.IsOn ? server.Tracking.NoteForwarded(session, server.Commands, [request]) : null;
            connection.Exchange.Ask(request, UseOfReply(session), mayTakeLong, session.Span?.Id, SubscribersOf(command, request), answered);
            connection.Watches |= command.Name == "watch";
            Sent(connection);
        }
    }

    /// <summary>
    /// Whether the client is escorted, or sends PUBLISH or REPLICAOF, which clients expect any node to take. It gets MOVED if this server
    /// cannot reach the leader, since the client may still be able to.
    /// </summary>
    private static bool ForwardsWithoutProxy(Session session, Command command) =>
        GroupSession.Of(session) is { Proxy: null or { Problem: null } } client
            && (client.IsEscorted || command.Flags.Has(CommandFlags.ChangesRole)
            || (command.Flags.Has(CommandFlags.MayReplicate | CommandFlags.PubSub) && session.Transaction is null));

    /// <summary>Counts this server's subscribers, which are added to the leader's: clients publish where they subscribe.</summary>
    private Func<int>? SubscribersOf(Command command, in RespRequest request)
    {
        if (!command.Flags.Has(CommandFlags.MayReplicate | CommandFlags.PubSub))
        {
            return null;
        }

        var (channel, isOfShard) = (request[1].ToArray(), command.Name == "spublish");
        return () => server.Publisher.CountSubscribers(channel, isOfShard);
    }

    private static ReplyUse UseOfReply(Session session) => session.Replies == ReplyMode.On ? ReplyUse.Client : ReplyUse.None;

    private void Forward(Session session, Transaction transaction, RespWriter reply)
    {
        // Keys that were watched while this server led may have changed elsewhere.
        var hasChanged = session.Kept<KeyWatch>().IsBroken || session.Kept<KeyWatch>().IsOn;
        session.EndTransaction();
        if (transaction.HasFailed)
        {
            _outputs.Fail(reply, TransactionFailed);
        }
        else if (transaction.Requests.Select(request => server.Commands.Find(request)!).FirstOrDefault(IsLocal) is { } own)
        {
            _outputs.Fail(
                reply, Errors.BytesOf($"EXECABORT Transaction discarded because of: '{own.Name}' is about this server or connection, "
                + "and the leader executes the transaction"));
        }
        else if (hasChanged)
        {
            reply.WriteNullArray();
        }
        else if (!TryRefuse(session, reply))
        {
            var connection = GroupSession.Of(session).Proxy!;
            connection.Exchange.Ask(
                transaction.Requests, UseOfReply(session), transaction.Bytes >= _settings.LongRequestBytes, session.Span?.Id,
                server.Tracking.NoteForwarded(session, server.Commands, transaction.Requests));
            connection.Watches = false;
            Sent(connection);
            return;
        }

        if (GroupSession.Of(session).Proxy is { Watches: true } watching)
        {
            connections.Close(watching);
            session.Kept<KeyWatch>().IsBroken = false;
        }
    }

    /// <summary>Whether a command is about this server or connection, so that the leader cannot answer it.</summary>
    private static bool IsLocal(Command command) => !command.UsesData && command.Name is not ("echo" or "ping" or "time");

    private void Sent(ProxyConnection connection)
    {
        connections.Statistics.Requests++;
        connections.SendLater(connection);
    }

    /// <summary>Tells a client that the leader cannot be asked, if it cannot; the next request tries again.</summary>
    private bool TryRefuse(Session session, RespWriter reply)
    {
        if (GroupSession.Of(session).Proxy is not { Problem: { } problem } connection)
        {
            return false;
        }

        DropFailedConnection(session);
        _outputs.Fail(
            reply,
            Errors.BytesOf($"NOTLEADER Failed to proxy command: the leader at {connection.Address} cannot be asked: {problem}"));
        return true;
    }
}
