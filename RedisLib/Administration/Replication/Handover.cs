using RedisLib.Connections;

namespace RedisLib.Administration.Replication;

/// <summary>Swaps the roles of a master and one of its replicas with <c>FAILOVER</c>, which loses no writes.</summary>
/// <remarks>
/// The master pauses writes until the replica has caught up, and becomes a replica before the other node is promoted. The server owns the
/// timeout of every pause, so writes resume even if the caller exits.
/// </remarks>
internal sealed class Handover(TopologySpecification specification, AdministeredNodes nodes)
{
    /// <summary>The default time that the replica has to catch up. It's as long as Redis Cluster allows in a manual failover.</summary>
    public static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The command that makes a replica acknowledge its replication offset immediately. It has no reply.</summary>
    private static readonly RedisCommand Acknowledge = RedisCommand.Create("REPLCONF", "GETACK", "*");

    private static readonly RedisCommand Info = RedisCommand.Create("INFO", "replication");

    /// <summary>Swaps the roles. The operation can't be canceled, because the server would continue it.</summary>
    /// <param name="intent">The master and the replica.</param>
    /// <param name="limit">The time that the replica has to catch up.</param>
    /// <returns><see langword="false"/> if the replica didn't catch up, in which case the roles are unchanged.</returns>
    /// <exception cref="RedisException">A node rejected a step or didn't respond.</exception>
    public async Task<bool> TryRunAsync(PromotionIntent intent, TimeSpan limit)
    {
        if (specification.SavePromotionIntent is not { } save)
        {
            return await TrySwapAsync(intent, limit).ConfigureAwait(false);
        }

        // The intent says that the replica has every write, so writes are paused from before it's saved until it's withdrawn.
        var pause = await WritePause.BeginAsync(nodes, [intent.OldMaster], 2 * limit, CancellationToken.None).ConfigureAwait(false);
        await using var paused = pause.ConfigureAwait(false);
        if (!await TryCatchUpAsync(intent, limit).ConfigureAwait(false))
        {
            return false;
        }

        save(intent);
        var isRejected = false;
        try
        {
            isRejected = !await TrySwapAsync(intent, limit).ConfigureAwait(false);
            return !isRejected;
        }
        catch (RedisAdministrationException failure) when (failure.InnerException is RedisServerException)
        {
            isRejected = true;
            throw;
        }
        finally
        {
            if (isRejected)
            {
                save(null);
            }
        }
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

    private async Task<bool> TryCatchUpAsync(PromotionIntent intent, TimeSpan limit)
    {
        var deadline = new Deadline(TimeProvider.System, limit);
        var last = await DatasetVersion.ReadAsync(nodes, intent.OldMaster, CancellationToken.None).ConfigureAwait(false);
        var hasCaughtUp = false;
        await PollAsync(intent, async () =>
        {
            var replica = await ReadAsync(intent.NewMaster).ConfigureAwait(false);
            hasCaughtUp = replica?.GetNumber("master_repl_offset") >= last.Offset;
            return hasCaughtUp || deadline.HasPassed ? null : $"{intent.NewMaster} has not caught up";
        }).ConfigureAwait(false);
        return hasCaughtUp;
    }

    private async Task<bool> TrySwapAsync(PromotionIntent intent, TimeSpan limit)
    {
        var (master, target, _) = intent;

        // A command without a reply needs its own connection.
        var pool = nodes.CreatePool(AdministeredNodes.StepTimeout);
        await using var closed = pool.ConfigureAwait(false);
        var acknowledgments = pool.Get(target);
        await acknowledgments.WaitUntilConnectedAsync(CancellationToken.None).ConfigureAwait(false);
        await PollAsync(intent, () => TryStartAsync(intent, limit)).ConfigureAwait(false);

        var isPromoted = false;
        await PollAsync(intent, async () =>
        {
            _ = RequestAcknowledgmentAsync(acknowledgments);
            var old = await ReadAsync(master).ConfigureAwait(false);
            var replica = await ReadAsync(target).ConfigureAwait(false);
            var (isMaster, state) = (old?.GetValueOrDefault("role") == "master", old?.GetValueOrDefault("master_failover_state"));
            isPromoted = replica?.GetValueOrDefault("role") == "master";
            if (replica is null && state == "failover-in-progress")
            {
                await AbortIfExitedAsync(intent).ConfigureAwait(false);
            }

            return isPromoted ? (isMaster ? $"{master} is still a master" : null)
                : isMaster && state == "no-failover" ? null
                : $"{target} is not a master yet";
        }).ConfigureAwait(false);
        return isPromoted;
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

    /// <summary>Restores a master that has stepped down for a replica that has exited. FAILOVER has no timeout for this step.</summary>
    private async Task AbortIfExitedAsync(PromotionIntent intent)
    {
        var limit = new Deadline(TimeProvider.System, AdministeredNodes.ReplyTimeout);
        if (await nodes.IsPortClosedAsync(intent.NewMaster, limit, CancellationToken.None).ConfigureAwait(false))
        {
            _ = await nodes[intent.OldMaster].SendAsync(RedisCommand.Create("FAILOVER", "ABORT")).ConfigureAwait(false);
        }
    }

    private async Task<IReadOnlyDictionary<string, string>?> ReadAsync(RedisEndpoint node) => (await NodeQuery.RunAsync(
        [nodes[node]],
        [Info],
        (_, response) => response.Error is null ? InfoReply.Parse(response.Replies[0].AsString()) : null,
        AdministeredNodes.ReplyTimeout,
        CancellationToken.None).ConfigureAwait(false))[0];

    private static Task PollAsync(PromotionIntent intent, Func<Task<string?>> check) => AdministeredNodes.PollAsync(
        _ => check(), AdministeredNodes.FailoverTimeout, $"failover to {intent.NewMaster}", CancellationToken.None);
}
