using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using RedisLib;

namespace NodeAgent.Core.Shards;

/// <summary>Runs a data node for one term as the primary. It accepts writes only while no other node can have replaced it.</summary>
internal sealed class Primary(Shard shard, Promotion promotion)
{
    /// <summary>How long to tell clients about a new primary. A client ignores the message while it's reconnecting.</summary>
    private const int NotificationCount = 10;

    /// <summary>The message that makes StackExchange.Redis check the servers' roles, which it otherwise does once a minute.</summary>
    private static readonly RedisCommand Notification = RedisCommand.Create("PUBLISH", "__Booksleeve_MasterChanged", "*");

    private static readonly RedisCommand RemoveReplicaUser = RedisCommand.Create("ACL", "DELUSER", Credentials.ReplicaUser);

    /// <summary>The command with which a migration makes a server read-only.</summary>
    private static readonly RedisCommand Retire = RedisCommand.Create("REPLICAOF", "127.0.0.1", 0);

    private readonly Node _node = shard.Node;
    private (long, long)? _changes;
    private string? _replicaKey;
    private Task? _stepDown;
    private Task<bool>? _forcedRenewal;
    private bool _hasOpened;
    private int _notificationsLeft = promotion.IsNewPrimary ? NotificationCount : 0;
    private TimeSpan _nextNotification;

    public Followers Followers { get; } = new(shard);

    public Term Term { get; set => shard.Term = field = value; } = promotion.Term;

    /// <summary>Gets a value indicating whether the term has ended, so that the server must not be opened again.</summary>
    public bool IsOver { get; private set; }

    /// <summary>Gets the node that has replaced this one, or null.</summary>
    public string? Rival { get; private set; }

    /// <summary>Gets or sets a value indicating whether a handover has paused writes.</summary>
    public bool IsHandingOver { get; set; }

    private ShardRules Rules => shard.Rules;

    /// <summary>Keeps the term alive until it ends or the server exits.</summary>
    public async Task RunAsync()
    {
        (shard.State, Term) = (CopyState.Primary, Term with { AwaitsSentinel = _node.Now < shard.SentinelDeadline });
        shard.SetSuccessor(null, TimeSpan.Zero);
        while (_node.IsServerRunning && !IsOver)
        {
            var changed = _node.Changed.Next;
            if (await PollAsync() is { } server && await Rules.RefreshAsync() && !IsOver)
            {
                await StepAsync(server);
            }
            else if (!IsOver)
            {
                shard.Problem = "the server doesn't respond";
                await CloseWithoutLeaseAsync();
            }

            var leaseLeft = Rules.UsesLease && shard.Gate.IsOpen ? Followers.ConfirmedAt + shard.Voter.Lease - _node.Now : null;
            var interval = Term.AwaitsSentinel ? 2 * Shard.UrgentInterval : shard.Voter.HeartbeatInterval;
            await _node.Changed.WaitAsync(changed, leaseLeft < interval ? leaseLeft.Value + Shard.UrgentInterval : interval);
        }

        // End the term when the server exits, so that a pending handover doesn't demote the server after it restarts.
        IsOver = true;
        await (_stepDown ?? Task.CompletedTask);
    }

    /// <summary>Polls the server, and notes whether it has accepted writes.</summary>
    public async Task<ServerState?> PollAsync()
    {
        var server = await shard.PollAsync();
        if (server is { IsMaster: true } && !IsOver)
        {
            shard.Copy.Lead(Term.Shard, new(Term.Start.Epoch, server.Offset), server);
            RecordWrites(server);
        }

        return server;
    }

    /// <summary>Ends the term. It returns only when the server can neither accept writes nor serve replicas.</summary>
    public Task StepDownAsync() => _stepDown ??= DemoteAsync();

    /// <summary>Ends the term of a server that is about to exit. It stays a master, so that it can still send to its replicas.</summary>
    public async Task EndAsync()
    {
        IsOver = true;
        await shard.Gate.CloseAsync();
        _node.Changed.Raise();
    }

    /// <summary>Claims a higher epoch, because an operator has chosen this node over any other primary.</summary>
    public Task<bool> ForceRenewalAsync() =>
        _forcedRenewal is { IsCompleted: false } running ? running : _forcedRenewal = RenewAsync(isForced: true);

    /// <summary>Claims a higher epoch without ending the term, and returns whether a quorum has accepted it.</summary>
    /// <param name="isForced">Whether an operator has chosen this node over any other primary.</param>
    private async Task<bool> RenewAsync(bool isForced)
    {
        var (id, current) = (Term.Shard, Term.Start.Epoch);
        var replies = await shard.AskAllAsync(_node.CreateRequest() with { Shard = id });
        var newest = new Election(_node.Name, replies, Rules.Members, Rules.Voters).Ballot;
        var rival = replies.Find(reply => reply.Name != _node.Name && reply.Copy?.Position.Epoch > current)?.Copy!.Source;
        if (!isForced && (rival is not null || shard.Ballots[id].Primary != _node.Name))
        {
            Rival = rival ?? shard.Ballots[id].Primary;
            return false;
        }

        // The nodes that have accepted another claim refuse, so a quorum of acceptances proves that the other claim failed.
        var epoch = shard.CreateEpoch(Math.Max(newest.Epoch, Followers.RivalEpoch));
        var claim = shard.Ballots[id] with { Epoch = epoch, Primary = _node.Name };
        var request = _node.CreateRequest(RequestKind.Claim) with { Shard = id, Ballot = claim, Replaces = current };
        replies = await shard.AskAllAsync(request with { IsForced = isForced, IsChoice = isForced });
        if (IsOver || !(isForced || Rules.IsQuorum(name => replies.Exists(reply => reply.Name == name && reply.Vote?.IsAccepted == true)))
            || await PollAsync() is not { IsMaster: true } server)
        {
            return false;
        }

        (Term, Followers.RivalEpoch) = (Term with { Start = new(claim.Epoch, server.Offset) }, 0);
        return true;
    }

    private void RecordWrites(ServerState server)
    {
        Term = Term with { Offset = server.Offset, AofSize = server is { HasBacklog: true, IsRewriting: false } ? server.AofSize : 0 };
        if (server.Changes != (_changes ??= server.Changes))
        {
            _changes = server.Changes;
            Term = Term with { LastWrite = new(Term.Start.Epoch, server.HasBacklog ? server.Offset : server.Offset + 1) };
        }
    }

    private async Task DemoteAsync()
    {
        IsOver = true;

        // Record the writes since the last poll, for the floors that this node raises if it stops next. A handover has paused writes.
        if (!IsHandingOver && await shard.Gate.CloseAsync() && await shard.PollAsync() is { IsMaster: true } server)
        {
            RecordWrites(server);
        }

        RedisCommand[] commands = [RemoveReplicaUser, .. Rival is not null && Rules.KeepsReplacedPrimary ? [] : Rules.DemotionCommands];
        while (_node.IsServerRunning && !(await shard.Gate.CloseAsync() && await shard.PollAsync(commands) is not null))
        {
            await _node.DelayAsync(Shard.UrgentInterval);
        }

        (shard.State, shard.Term) = (Rival is not null && Rules.KeepsReplacedPrimary ? CopyState.Unfit : CopyState.Standby, null);
        shard.Problem = "the node is no longer the primary";
        _node.Changed.Raise();
    }

    private async Task StepAsync(ServerState server)
    {
        if (Rules.SupportsMigration && _node.IsReadOnly && !_hasOpened && server.IsMaster)
        {
            if (await shard.PollAsync(Retire) is not { IsMaster: false } retired)
            {
                return;
            }

            server = retired;
        }

        // Wait for a 'promote' command to finish. It raises the ballot's epoch before the term's, and the check below would mistake
        // that difference for a claim by another node.
        await (_forcedRenewal ?? Task.CompletedTask);

        // A migration can replace the data and its offsets, so a new epoch begins when the server becomes writable again.
        var (isReadOnly, hasMigrated) = (IsMigrating(server), Term.IsReadOnly && server.IsMaster);
        _node.IsReadOnly &= !hasMigrated;
        var isChallenged = Math.Max(Followers.RivalEpoch, shard.Ballots[Term.Shard].Epoch - 1) >= Term.Start.Epoch;
        if (!(server.IsMaster || isReadOnly) || ((isChallenged || hasMigrated) && !await RenewAsync(isForced: false)))
        {
            if (!IsOver)
            {
                _node.Host.Log(Rival is null ? "stepping down" : $"stepping down, because {Rival} has replaced this node");
                await StepDownAsync();

                // Even if the rival isn't known yet, it may lack this node's latest writes.
                await (server.IsMaster && Rules.KeepsReplacedPrimary ? shard.Copy.MarkDivergedAsync() : Task.CompletedTask);
            }

            return;
        }

        _node.IsReadOnly = isReadOnly;
        shard.Ballots.IsRetired = isReadOnly && (shard.Ballots.IsRetired || server.Master is { Port: 0 });
        Term = Term with
        {
            IsReadOnly = isReadOnly,
            IsRetired = shard.Ballots.IsRetired,
            LastWrite = hasMigrated ? Term.Start : Term.LastWrite,
        };

        // Save the record before accepting writes, so that it has the current epoch. Avoid updating it later, because the offset
        // would include unflushed writes that a power failure can erase.
        var floors = Followers.FindFloors(Term).Concat(Followers.FindDiskErrorFloors(Term)).ToList();
        var isRecorded = !shard.Copy.NeedsSaving(shard.Ballots[Term.Shard].GetFloor(_node.Name), server)
            || await shard.Copy.SaveAsync(server);
        shard.Ballots[Term.Shard] = shard.Ballots[Term.Shard].Raise(floors);
        shard.Ballots.Absent = Rules.FailsOver ? [] : Followers.FindAbsent();
        shard.NoteServerCount(Term);
        await shard.Ballots.SaveAsync();
        if (IsOver || !await AllowReplicasAsync() || IsOver)
        {
            return;
        }

        var awaitsSentinel = Term.AwaitsSentinel && _node.Now < shard.SentinelDeadline
            && !Followers.Statuses.Any(one => one.Vote!.IsAnnounced);
        Term = Term with { Address = _node.Host.Address, Replicas = Followers.Replicas, AwaitsSentinel = awaitsSentinel };
        Followers.Send(Term);
        shard.Problem = await OpenAsync(server, isRecorded);
    }

    /// <summary>Returns whether the server follows a server outside the topology. It then stays the source for its own replicas.</summary>
    private bool IsMigrating(ServerState server) => Rules.SupportsMigration && !server.IsMaster && server.Master != AgentSettings.Nowhere
        && !Followers.Statuses.Any(one => one.Address.IsAt(server.Master));

    /// <summary>Lets the server accept writes if that's safe, and returns the reason why it doesn't, or null.</summary>
    private async Task<string?> OpenAsync(ServerState server, bool isRecorded)
    {
        const string DiskError = "the primary can't write to its volume. Check that it has free space.";
        if (!_hasOpened && !isRecorded)
        {
            return DiskError;
        }

        // A node can be paused between its claim and its promotion, so a quorum confirms the claim once more.
        var needsConfirmation = Rules.UsesLease || (Rules.FailsOver && !promotion.IsForced && !_hasOpened);
        if (await CloseWithoutLeaseAsync() || (needsConfirmation && Followers.ConfirmedAt is null))
        {
            return "the primary rejects writes, because neither a majority of the voters nor all of its replicas respond";
        }

        if (IsOver || !await shard.Gate.OpenAsync())
        {
            return "the server doesn't respond";
        }

        _hasOpened = true;
        if (!IsHandingOver && !IsOver)
        {
            await shard.Gate.UnpauseAsync();
            _node.Host.ReportPrimary(_node.Name);
            NotifyClients();
        }

        return server.HasDiskError ? DiskError
            : Term.IsReadOnly ? "the primary is read-only because of a migration. To end that, run REPLICAOF NO ONE on it."
            : shard.Gate.RequiredReplicas is > 0 and var required && server.GoodReplicas < required
                ? $"the primary rejects writes, because min-replicas-to-write requires {required} replicas"
            : null;
    }

    /// <summary>Stops writes if the voters may be replacing this node, and returns whether that's the case.</summary>
    private async Task<bool> CloseWithoutLeaseAsync()
    {
        if (!Rules.UsesLease || _node.Now - Followers.ConfirmedAt < shard.Voter.Lease)
        {
            return false;
        }

        if (shard.Gate.IsOpen)
        {
            _node.Host.Log("rejecting writes, because neither a majority of the voters nor all replicas have confirmed this primary");
        }

        await shard.Gate.CloseAsync();
        return true;
    }

    /// <summary>Creates the user that only this term's replicas know. Deleting an earlier one closes its connections.</summary>
    private async Task<bool> AllowReplicasAsync()
    {
        var key = Term.Key;
        var hash = key == _replicaKey ? null : Credentials.Hash(shard.GetReplicaPassword(Term));
        var isAllowed = hash is null || await _node.RunAsync(
            RemoveReplicaUser,
            RedisCommand.Create(
                "ACL", "SETUSER", Credentials.ReplicaUser, "on", $"#{hash}", "+psync", "+sync", "+replconf", "+ping", "+info"));
        _replicaKey = isAllowed ? key : null;
        return isAllowed;
    }

    /// <summary>Publishes on a separate connection, because the command blocks while someone has paused writes.</summary>
    private void NotifyClients()
    {
        if (_notificationsLeft > 0 && _node.Now >= _nextNotification && !Term.AwaitsSentinel)
        {
            (_notificationsLeft, _nextNotification) = (_notificationsLeft - 1, _node.Now + (Node.IdleInterval / 2));
            _ = _node.Host.SendAsync(_node.Endpoint, [Notification], Node.ReplyTimeout);
        }
    }
}
