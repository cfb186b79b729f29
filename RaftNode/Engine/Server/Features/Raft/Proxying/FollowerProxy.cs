using RaftNode.Commands;
using RaftNode.Raft.Host;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft.Proxying;

/// <summary>
/// Forwards data commands to the leader when <c>raft.follower-proxy</c> is enabled. PUBLISH is forwarded regardless of that setting.
/// </summary>
/// <remarks>
/// A transaction is queued locally until EXEC, so that no part of it is lost if the leader fails. WATCH is handled by the leader.
/// </remarks>
internal sealed class FollowerProxy(ProxyConnections connections, RaftView group, ServerContext server)
{
    private readonly RaftHostSettings _settings = server.Configuration.Raft;
    private readonly OutputBuffers _outputs = server.Outputs;
    private readonly StoreState _state = server.State;
    private long _leaderSeenAt;

    /// <summary>Gets whether another node is the leader.</summary>
    private bool HasLeader => group.Leader is { } leader && leader.Id != group.Id;

    /// <summary>Gets whether requests should wait because there is currently no leader but one is likely to be elected soon.</summary>
    public bool AwaitsLeader =>
        _settings.IsProxy && group is { IsServing: false, Phase: RaftPhase.Up } && !HasLeader
            && _state.RealNow - _leaderSeenAt < _settings.LeaderlessMilliseconds;

    /// <summary>Returns whether this node can forward the given client's command to the leader.</summary>
    public bool CanForward(Session session, Command command) =>
        (_settings.IsProxy || ForwardsWithoutProxy(session, command))
            && RaftSession.Get(session).Forwarding != Forwarding.No
            && group is { IsServing: false, Phase: RaftPhase.Up } && (HasLeader || AwaitsLeader);

    /// <summary>Returns whether a command must be forwarded to the leader. Assumes that <see cref="CanForward"/> returned true.</summary>
    public static bool IsForLeader(Session session, Command command, bool needsLeadersData) => session.Transaction is null
        ? needsLeadersData || command.Name is "watch" or WaitCommand.Name or WaitAofRequest.Name
        : command.Name == Transaction.ExecName && (needsLeadersData || RaftSession.Get(session).Proxy is { Watches: true });

    /// <summary>Closes a client's proxy connection if it has failed, so that the next request reconnects to the leader.</summary>
    public void DropFailedConnection(Session session)
    {
        if (RaftSession.Get(session).Proxy is { Error: not null } connection)
        {
            connections.Statistics.FailedRequests++;
            connection.Close();
        }
    }

    /// <summary>Sends the requests that were queued for the leader during this event loop iteration.</summary>
    public void Step()
    {
        var leader = group.Leader;
        _leaderSeenAt = _settings.IsProxy && leader is not null ? _state.RealNow : _leaderSeenAt;
        connections.Step(leader);
    }

    /// <summary>
    /// Closes a proxy connection before a local command runs if the connection has failed, this node is now the leader, or the command ends
    /// the client's WATCH.
    /// </summary>
    public void CloseIfUnneeded(ProxyConnection connection, Command command)
    {
        if (group.IsServing || connection.Error is not null || (connection.Watches && command.Name is "discard" or "unwatch" or "reset"))
        {
            connection.Close();
        }
    }

    /// <summary>Forwards a request to the leader, or replies with an error if the leader can't be reached.</summary>
    /// <returns><see langword="false"/> if the client was suspended until its proxy connection can accept the request.</returns>
    public bool TryForward(Session session, Command command, in RespRequest request, RespWriter reply)
    {
        var (client, leader) = (RaftSession.Get(session), group.Leader!);
        var tls = server.Settings.PrefersTls ? server.Settings.TlsConfiguration : null;
        if (client.Proxy is { } earlier && !earlier.CanReuse(leader, needsTls: tls is not null))
        {
            if (!earlier.IsIdle)
            {
                earlier.HoldClient(maxPending: 0);
                return false;
            }

            earlier.Close();
        }

        var connection = client.Proxy ??= connections.Open(session, leader, group.GetAddress(leader, tls is not null), tls);
        connections.Schedule(connection);
        if (!connection.TryPrepare())
        {
            return false;
        }

        // Discard the confirmed read index, because later reads on this follower must observe this write.
        (client.IsReadRejected, client.ConfirmedReads) = (false, default);
        if (session.Transaction is { } transaction)
        {
            Forward(session, connection, transaction, reply);
        }
        else if (!TryReject(session, connection, reply))
        {
            Forward(session, connection, command, request);
        }

        return true;
    }

    /// <summary>Returns whether a command is forwarded even when <c>raft.follower-proxy</c> is disabled.</summary>
    /// <remarks>
    /// This applies to clients that are forwarded after a leadership transfer, and to PUBLISH and REPLICAOF, which clients expect every
    /// node to accept. If this node can't reach the leader, the client receives MOVED, because it may still be able to reach the leader
    /// itself.
    /// </remarks>
    private static bool ForwardsWithoutProxy(Session session, Command command) =>
        RaftSession.Get(session) is { Proxy: null or { Error: null } } client
            && (client.IsForwardedAfterTransfer || command.Flags.Has(CommandFlags.ChangesRole)
                || (Publishes(command) && session.Transaction is null));

    private static bool Publishes(Command command) => command.Flags.Has(CommandFlags.MayReplicate | CommandFlags.PubSub);

    private static ReplyUse GetReplyUse(Session session) => session.Replies == ReplyMode.On ? ReplyUse.Client : ReplyUse.None;

    /// <summary>Returns whether a command applies to this node or connection and therefore can't be executed by the leader.</summary>
    private static bool IsLocal(Command command) => !command.UsesData && command.Name is not ("echo" or "ping" or "time");

    /// <summary>
    /// Returns a function that counts this node's subscribers to a channel. The count is added to the leader's PUBLISH reply, because
    /// clients often publish and subscribe on the same node.
    /// </summary>
    private Func<int> CreateSubscriberCounter(byte[] channel, bool isSharded) =>
        () => server.Services.Publisher.CountSubscribers(channel, isSharded);

    private void Forward(Session session, ProxyConnection connection, Command command, in RespRequest request)
    {
        var mayTakeLong = command.Flags.Has(CommandFlags.Blocking) || command.Name == WaitCommand.Name
            || request.Bytes >= _settings.LargeRequestBytes;
        var subscribers = Publishes(command) ? CreateSubscriberCounter(request[1].ToArray(), isSharded: command.Name == "spublish") : null;
        var onReplied = server.Tracking.IsEnabled ? server.Tracking.TrackForwarded(session, server.Services.Commands, [request]) : null;
        connection.Exchange.Enqueue(request, GetReplyUse(session), mayTakeLong, session.Span?.Id, subscribers, onReplied);
        RecordRequest(connection, watches: connection.Watches || command.Name == "watch");
    }

    private void Forward(Session session, ProxyConnection connection, Transaction transaction, RespWriter reply)
    {
        // Treat keys that were watched while this node was the leader as modified, because they may have changed on the new leader.
        var hasChanged = session.GetState<KeyWatch>().IsBroken || session.GetState<KeyWatch>().IsActive;
        session.EndTransaction();
        if (transaction.HasFailed)
        {
            _outputs.Fail(reply, Transaction.Failed);
        }
        else if (transaction.Requests.Select(request => server.Services.Commands.Find(request)!).FirstOrDefault(IsLocal) is { } own)
        {
            _outputs.Fail(
                reply, Errors.GetBytes($"EXECABORT Transaction discarded because of: '{own.Name}' applies to this node or connection, "
                + "but the transaction runs on the leader"));
        }
        else if (hasChanged)
        {
            reply.WriteNullArray();
        }
        else if (!TryReject(session, connection, reply))
        {
            connection.Exchange.Enqueue(
                transaction.Requests, GetReplyUse(session), transaction.Bytes >= _settings.LargeRequestBytes, session.Span?.Id,
                server.Tracking.TrackForwarded(session, server.Services.Commands, transaction.Requests));
            RecordRequest(connection, watches: false);
        }

        // Close the proxy connection. Otherwise, the leader would keep watching keys for a transaction that has already ended on this node.
        if (RaftSession.Get(session).Proxy is { Watches: true })
        {
            connection.Close();
            session.GetState<KeyWatch>().IsBroken = false;
        }
    }

    private void RecordRequest(ProxyConnection connection, bool watches)
    {
        connections.Statistics.Requests++;
        connection.Watches = watches;
        connection.StartReplyTimer();
    }

    /// <summary>Replies with an error if the proxy connection has failed. The next request reconnects to the leader.</summary>
    private bool TryReject(Session session, ProxyConnection connection, RespWriter reply)
    {
        if (connection.Error is not { } error)
        {
            return false;
        }

        DropFailedConnection(session);
        _outputs.Fail(
            reply, Errors.GetBytes($"NOTLEADER Failed to proxy command: cannot reach the leader at {connection.Address}: {error}"));
        return true;
    }
}
