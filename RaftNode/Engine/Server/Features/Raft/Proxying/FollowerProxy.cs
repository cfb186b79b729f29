using RaftNode.Commands;
using RaftNode.Raft.Host;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft.Proxying;

/// <summary>
/// Forwards commands on data to the leader (<c>raft.follower-proxy</c>), and publications in any case. A transaction stays here until EXEC,
/// so that no part of it is lost with a leader. The leader watches the client's keys.
/// </summary>
internal sealed class FollowerProxy(ProxyConnections connections, GroupView group, ServerContext server)
{
    private readonly GroupSettings _settings = server.Configuration.Group;
    private readonly Outputs _outputs = server.Outputs;
    private readonly StoreState _state = server.State;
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
        ? needsLeadersData || command.Name is "watch" or WaitCommand.Name or WaitAofRequest.Name
        : command.Name == Transaction.ExecName && (needsLeadersData || GroupSession.Of(session).Proxy is { Watches: true });

    /// <summary>Drops a client's failed connection, so that its next request tries the leader again.</summary>
    public void DropFailedConnection(Session session)
    {
        if (GroupSession.Of(session).Proxy is { Problem: not null } connection)
        {
            connections.Statistics.FailedRequests++;
            connection.Close();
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
            connection.Close();
        }
    }

    /// <summary>Forwards a request, or answers why the leader cannot be reached.</summary>
    /// <returns>False if the client is held until its connection can take the request.</returns>
    public bool TryForward(Session session, Command command, in RespRequest request, RespWriter reply)
    {
        var (client, leader) = (GroupSession.Of(session), group.Leader!);
        var tls = server.Settings.PrefersTls ? server.Settings.TlsContext : null;
        if (client.Proxy is { } earlier && !earlier.Suits(leader, needsTls: tls is not null))
        {
            if (!earlier.IsQuiet)
            {
                earlier.HoldClient(untilOwed: 0);
                return false;
            }

            earlier.Close();
        }

        var connection = client.Proxy ??= connections.Open(session, leader, group.AddressOf(leader, tls is not null), tls);
        connections.Schedule(connection);
        if (!connection.TryPrepare())
        {
            return false;
        }

        // Later reads at this follower have to see this write.
        (client.IsReadRefused, client.ConfirmedReads) = (false, default);
        if (session.Transaction is { } transaction)
        {
            Forward(session, connection, transaction, reply);
        }
        else if (!TryRefuse(session, connection, reply))
        {
            Forward(session, connection, command, request);
        }

        return true;
    }

    /// <summary>
    /// Whether the client is escorted, or sends PUBLISH or REPLICAOF, which clients expect any node to take. It gets MOVED if this server
    /// cannot reach the leader, since the client may still be able to.
    /// </summary>
    private static bool ForwardsWithoutProxy(Session session, Command command) =>
        GroupSession.Of(session) is { Proxy: null or { Problem: null } } client
            && (client.IsEscorted || command.Flags.Has(CommandFlags.ChangesRole) || (Publishes(command) && session.Transaction is null));

    private static bool Publishes(Command command) => command.Flags.Has(CommandFlags.MayReplicate | CommandFlags.PubSub);

    private static ReplyUse UseOfReply(Session session) => session.Replies == ReplyMode.On ? ReplyUse.Client : ReplyUse.None;

    /// <summary>Whether a command is about this server or connection, so that the leader cannot answer it.</summary>
    private static bool IsLocal(Command command) => !command.UsesData && command.Name is not ("echo" or "ping" or "time");

    /// <summary>Counts this server's subscribers, which are added to the leader's: clients publish where they subscribe.</summary>
    private Func<int> SubscribersOf(byte[] channel, bool isOfShard) => () => server.Services.Publisher.CountSubscribers(channel, isOfShard);

    private void Forward(Session session, ProxyConnection connection, Command command, in RespRequest request)
    {
        var mayTakeLong = command.Flags.Has(CommandFlags.Blocking) || command.Name == WaitCommand.Name
            || request.Bytes >= _settings.LongRequestBytes;
        var subscribers = Publishes(command) ? SubscribersOf(request[1].ToArray(), isOfShard: command.Name == "spublish") : null;
        var answered = server.Tracking.IsOn ? server.Tracking.NoteForwarded(session, server.Services.Commands, [request]) : null;
        connection.Exchange.Ask(request, UseOfReply(session), mayTakeLong, session.Span?.Id, subscribers, answered);
        NoteAsked(connection, watches: connection.Watches || command.Name == "watch");
    }

    private void Forward(Session session, ProxyConnection connection, Transaction transaction, RespWriter reply)
    {
        // Keys that were watched while this server led may have changed elsewhere.
        var hasChanged = session.Kept<KeyWatch>().IsBroken || session.Kept<KeyWatch>().IsOn;
        session.EndTransaction();
        if (transaction.HasFailed)
        {
            _outputs.Fail(reply, Transaction.Failed);
        }
        else if (transaction.Requests.Select(request => server.Services.Commands.Find(request)!).FirstOrDefault(IsLocal) is { } own)
        {
            _outputs.Fail(
                reply, Errors.BytesOf($"EXECABORT Transaction discarded because of: '{own.Name}' is about this server or connection, "
                + "and the leader executes the transaction"));
        }
        else if (hasChanged)
        {
            reply.WriteNullArray();
        }
        else if (!TryRefuse(session, connection, reply))
        {
            connection.Exchange.Ask(
                transaction.Requests, UseOfReply(session), transaction.Bytes >= _settings.LongRequestBytes, session.Span?.Id,
                server.Tracking.NoteForwarded(session, server.Services.Commands, transaction.Requests));
            NoteAsked(connection, watches: false);
        }

        // The leader would go on watching keys for a transaction that has ended here.
        if (GroupSession.Of(session).Proxy is { Watches: true })
        {
            connection.Close();
            session.Kept<KeyWatch>().IsBroken = false;
        }
    }

    private void NoteAsked(ProxyConnection connection, bool watches)
    {
        connections.Statistics.Requests++;
        connection.Watches = watches;
        connection.NoteAsked();
    }

    /// <summary>Answers with the problem of a failed connection. The next request tries the leader again.</summary>
    private bool TryRefuse(Session session, ProxyConnection connection, RespWriter reply)
    {
        if (connection.Problem is not { } problem)
        {
            return false;
        }

        DropFailedConnection(session);
        _outputs.Fail(
            reply, Errors.BytesOf($"NOTLEADER Failed to proxy command: the leader at {connection.Address} cannot be asked: {problem}"));
        return true;
    }
}
