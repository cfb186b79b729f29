namespace RedisLib.Administration.Migration;

/// <summary>Completes or rolls back a switch that was interrupted after the source was retired.</summary>
/// <remarks>
/// Migrators and applications may do this at the same time. Each opens a promotion connection first, then checks that the target still
/// follows, and then promotes it. A rollback retires the target, closes those connections, and checks that no promotion came first. So
/// the two sides never both accept writes.
/// </remarks>
internal sealed class SwitchRecovery(MigrationSide source, MigrationSide target)
{
    /// <summary>The time for which a switch must be stuck before applications recover it. It is well within their calls' 15 s.</summary>
    public static readonly TimeSpan ApplicationDelay = TimeSpan.FromSeconds(5);

    private static readonly RedisCommand CloseConnections = RedisCommand.Create("CLIENT", "KILL", "TYPE", "normal");

    /// <summary>Whether the source is retired and the target is still its replica.</summary>
    public bool IsInterrupted(ServerState from, ServerState to) => from.IsRetired && to.Followed is { } followed
        && (to.IsCopyOf(from) || source.Options.Endpoints.Contains(followed)
            || (!to.IsRetired && to.HasCopy && to.CopyId == from.FormerId));

    /// <summary>Promotes a target that has every write, and otherwise rolls back. Does nothing if the source may have lost data.</summary>
    /// <param name="isInterrupted">Recognizes an interrupted switch by the states of the source and the target.</param>
    /// <param name="cancellationToken">Cancels the operation before it changes a server.</param>
    public async Task RecoverAsync(Func<ServerState, ServerState, bool> isInterrupted, CancellationToken cancellationToken)
    {
        var head = await target.HeadAsync(cancellationToken).ConfigureAwait(false);
        var promotion = await target.ConnectOnceAsync(head.Endpoint, cancellationToken).ConfigureAwait(false);
        await using var closing = promotion.ConfigureAwait(false);
        var from = await source.HeadAsync(cancellationToken).ConfigureAwait(false);
        var to = await target.HeadAsync(cancellationToken).ConfigureAwait(false);
        if (!isInterrupted(from, to))
        {
            return;
        }

        if (!to.IsRetired && to.HasAllOf(from))
        {
            await source.SaveRoleAsync(from).ConfigureAwait(false);
            await AdministeredNodes.RunAsync(promotion, MigrationSide.Promote, CancellationToken.None).ConfigureAwait(false);
            await TargetConfiguration.SaveAsync(source, from, target, to).ConfigureAwait(false);
        }
        else if (!Lineage.IsSourceOlder(from, to))
        {
            await RollBackAsync(from, to).ConfigureAwait(false);
            await target.SetMasterAsync(to.Followed, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Retires the target and gives the writes back to the source.</summary>
    /// <exception cref="RedisAdministrationException">A side is unreachable, or the target was promoted in the meantime.</exception>
    public async Task RollBackAsync(ServerState from, ServerState to)
    {
        await target.SetMasterAsync(ServerState.Nowhere, CancellationToken.None).ConfigureAwait(false);
        await Task.WhenAll(target.Options.Endpoints.Select(server => target.AskAsync(server, CloseConnections, CancellationToken.None)))
            .ConfigureAwait(false);

        // The second retirement comes after every promotion that was under way, also in the log of a group.
        await target.SetMasterAsync(ServerState.Nowhere, CancellationToken.None).ConfigureAwait(false);
        var retired = await target.HeadAsync(CancellationToken.None).ConfigureAwait(false);

        // A promotion changes a server's replication ID, and removes a group's. If this rollback was delayed, the promotion may belong
        // to a later switch, from which the source has another ID.
        var latest = await source.HeadAsync(CancellationToken.None).ConfigureAwait(false);
        var wasPromoted = retired.FormerId == from.StreamId || retired.FormerId == latest.StreamId;
        var hasChanged = retired.CopyId != to.CopyId && !retired.IsCopyOf(from) && !retired.IsCopying;
        if (hasChanged && (retired.IsInGroup ? retired.CopyId is null : wasPromoted))
        {
            await target.SetMasterAsync(master: null, CancellationToken.None).ConfigureAwait(false);
            throw new RedisAdministrationException(
                $"{target.Options.Name} was promoted in the meantime, and may have newer data. Migrate back instead.");
        }

        await source.SetMasterAsync(master: null, CancellationToken.None).ConfigureAwait(false);
        await source.SaveRoleAsync(from).ConfigureAwait(false);
    }
}
