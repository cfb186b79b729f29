using RedisLib.Connections;

namespace RedisLib.Administration.Replication;

/// <summary>Swaps the roles of a master and one of its replicas with <c>FAILOVER</c>, which loses no writes.</summary>
/// <remarks>
/// The master pauses writes until the replica has caught up, and becomes a replica before the other node is promoted. The server owns the
/// timeout of every pause, so writes resume even if the caller exits.
/// </remarks>
internal sealed class Handover(AdministeredNodes nodes)
{
    /// <summary>The default time that the replica has to catch up. It's as long as Redis Cluster allows in a manual failover.</summary>
    public static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The command that makes a replica acknowledge its replication offset immediately. It has no reply.</summary>
    private static readonly RedisCommand Acknowledge = RedisCommand.Create("REPLCONF", "GETACK", "*");

    private static readonly RedisCommand Abort = RedisCommand.Create("FAILOVER", "ABORT");
    private static readonly RedisCommand Info = RedisCommand.Create("INFO", "replication");

    /// <summary>Swaps the roles. The operation can't be canceled, because the server would continue it.</summary>
    /// <param name="intent">The master and the replica.</param>
    /// <param name="limit">The time that the replica has to catch up.</param>
    /// <returns><see langword="false"/> if the replica didn't catch up, in which case the roles are unchanged.</returns>
    /// <exception cref="RedisException">A node rejected a step or didn't respond.</exception>
    public async Task<bool> TryRunAsync(PromotionIntent intent, TimeSpan limit)
    {
        var pause = await WritePause.BeginAsync(nodes, [], CancellationToken.None).ConfigureAwait(false);
        await using var paused = pause.ConfigureAwait(false);
        return await TrySwapAsync(intent, limit, pause).ConfigureAwait(false);
    }

    private static async Task RequestAcknowledgmentAsync(NodeConnection replica)
    {
        try
        {
            await replica.SendAsync(Acknowledge).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is RedisException or ObjectDisposedException)
        {
            // The command stays pending until the connection is closed.
        }
    }

    private async Task<bool> TrySwapAsync(PromotionIntent intent, TimeSpan limit, WritePause pause)
    {
        var (master, target, _) = intent;

        // A command without a reply needs its own connection.
        var pool = nodes.CreatePool(AdministeredNodes.StepTimeout);
        await using var closed = pool.ConfigureAwait(false);
        var acknowledgments = pool.Get(target);
        await acknowledgments.WaitUntilConnectedAsync(CancellationToken.None).ConfigureAwait(false);
        var history = (await DatasetVersion.ReadAsync(nodes, master, CancellationToken.None).ConfigureAwait(false)).ReplicationId;

        // Pause writes separately, because the pause that FAILOVER applies ends on an abort, even if the replica was promoted.
        await pause.ExtendAsync(master, 2 * limit, CancellationToken.None).ConfigureAwait(false);
        await PollAsync(intent, () => TryStartAsync(intent, limit)).ConfigureAwait(false);

        var (outcome, mayBePromoted) = (Outcome.Pending, false);
        try
        {
            await PollAsync(intent, async () =>
            {
                _ = RequestAcknowledgmentAsync(acknowledgments);
                outcome = await ReadOutcomeAsync(intent, history).ConfigureAwait(false);
                if (outcome is Outcome.Swapped or Outcome.Unchanged)
                {
                    return null;
                }

                // Never reset this flag. If neither node replies to a later poll, the outcome is Pending even after a promotion.
                mayBePromoted |= outcome != Outcome.Pending;
                await pause.TryExtendAsync(master, 2 * limit).ConfigureAwait(false);
                await (outcome == Outcome.TwoMasters ? DemoteAsync(intent) : Task.CompletedTask).ConfigureAwait(false);
                return outcome == Outcome.TwoMasters ? $"{master} is still a primary" : $"{target} is not known to be a primary yet";
            }).ConfigureAwait(false);
        }
        catch (RedisAdministrationException failure) when (mayBePromoted)
        {
            // Demote the old master before writes resume, because the replica may have been promoted.
            // Abort the failover first, because the server rejects REPLICAOF while one is in progress.
            _ = await nodes.TrySendAsync(master, Abort, CancellationToken.None).ConfigureAwait(false);
            await DemoteAsync(intent).ConfigureAwait(false);
            throw new RedisAdministrationException(
                $"{target} may have been promoted, so {master} was made its replica. Form the topology again when both respond.", failure);
        }

        return outcome == Outcome.Swapped;
    }

    /// <summary>Determines the outcome of the failover from the roles of both nodes.</summary>
    /// <remarks>Aborts the failover if the replica has exited, because the master would wait for it indefinitely.</remarks>
    /// <param name="intent">The master and the replica.</param>
    /// <param name="history">The master's replication ID before the failover. It changes if the master steps down and then resumes.</param>
    private async Task<Outcome> ReadOutcomeAsync(PromotionIntent intent, string history)
    {
        var old = await ReadAsync(intent.OldMaster).ConfigureAwait(false);
        var replica = await ReadAsync(intent.NewMaster).ConfigureAwait(false);
        var (isMaster, state) = (old?.GetValueOrDefault("role") == "master", old?.GetValueOrDefault("master_failover_state"));
        var hasGivenUp = isMaster && state == "no-failover";
        if (replica?.GetValueOrDefault("role") == "master")
        {
            // Until FAILOVER has ended, the old master can still abort it and resume its role.
            var hasEnded = old is null ? await HasExitedAsync(intent.OldMaster).ConfigureAwait(false) : state == "no-failover";
            return !hasEnded ? Outcome.Unconfirmed : isMaster ? Outcome.TwoMasters : Outcome.Swapped;
        }

        if (hasGivenUp)
        {
            var current = old!.GetValueOrDefault("master_replid");
            return current == history || current == replica?.GetValueOrDefault("master_replid")
                || await HasExitedAsync(intent.NewMaster).ConfigureAwait(false)
                ? Outcome.Unchanged
                : Outcome.Unknown;
        }

        if (replica is null && state == "failover-in-progress" && await HasExitedAsync(intent.NewMaster).ConfigureAwait(false))
        {
            _ = await nodes[intent.OldMaster].SendAsync(Abort).ConfigureAwait(false);
        }

        return Outcome.Pending;
    }

    /// <summary>
    /// Sends FAILOVER to the master and returns the error message if the replica isn't online yet. A replica reports that its link is up
    /// slightly before the master considers it online.
    /// </summary>
    private async Task<string?> TryStartAsync(PromotionIntent intent, TimeSpan limit)
    {
        try
        {
            var command = RedisCommand.Create(
                "FAILOVER", "TO", intent.NewMaster.Host, intent.NewMaster.Port, "TIMEOUT", Math.Max(1, (long)limit.TotalMilliseconds));
            await nodes.RunAsync(intent.OldMaster, command, CancellationToken.None).ConfigureAwait(false);
            return null;
        }
        catch (RedisAdministrationException error) when (error.Message.Contains("is not online", StringComparison.Ordinal))
        {
            return error.Message;
        }
    }

    private async Task DemoteAsync(PromotionIntent intent) => await nodes.TrySendAsync(
        intent.OldMaster, RedisCommand.Create("REPLICAOF", intent.NewMaster.Host, intent.NewMaster.Port), CancellationToken.None)
        .ConfigureAwait(false);

    private Task<bool> HasExitedAsync(RedisEndpoint node) =>
        nodes.IsPortClosedAsync(node, new Deadline(TimeProvider.System, AdministeredNodes.ReplyTimeout), CancellationToken.None);

    private async Task<IReadOnlyDictionary<string, string>?> ReadAsync(RedisEndpoint node) => (await NodeQuery.RunAsync(
        [nodes[node]],
        [Info],
        (_, response) => response.Error is null ? InfoReply.Parse(response.Replies[0].AsString()) : null,
        AdministeredNodes.ReplyTimeout,
        CancellationToken.None).ConfigureAwait(false))[0];

    private static Task PollAsync(PromotionIntent intent, Func<Task<string?>> check) => AdministeredNodes.PollAsync(
        _ => check(), AdministeredNodes.FailoverTimeout, $"failover to {intent.NewMaster}", CancellationToken.None);

    private enum Outcome
    {
        Pending,
        Swapped,
        Unchanged,

        /// <summary>The replica was promoted, but the old master can still abort the failover.</summary>
        Unconfirmed,

        /// <summary>The replica was promoted, but its reply was lost, so the old master has resumed its role.</summary>
        TwoMasters,

        /// <summary>The old master has resumed its role, and it's unknown whether the replica was promoted.</summary>
        Unknown,
    }
}
