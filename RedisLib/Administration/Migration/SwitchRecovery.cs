namespace RedisLib.Administration.Migration;

/// <summary>Completes or rolls back a switchover that was interrupted after the source was retired.</summary>
/// <remarks>
/// Migration tools and apps can run recovery concurrently. Each opens a dedicated connection, verifies that the target is still a replica,
/// and promotes it over that connection. A rollback retires the target, kills those connections, and verifies that no promotion happened
/// first. This ensures that the source and target never accept writes at the same time.
/// </remarks>
internal sealed class SwitchRecovery(MigrationSide source, MigrationSide target)
{
    /// <summary>
    /// The time that a switchover must remain interrupted before apps recover it. This is well below the default operation timeout of 15
    /// seconds.
    /// </summary>
    public static readonly TimeSpan ApplicationDelay = TimeSpan.FromSeconds(5);

    private static readonly RedisCommand CloseConnections = RedisCommand.Create("CLIENT", "KILL", "TYPE", "normal");

    /// <summary>Returns whether the source is retired while the target is still its replica.</summary>
    public bool IsInterrupted(ServerState from, ServerState to) => from.IsRetired && to.MasterEndpoint is { } followed
        && (to.IsCopyOf(from) || source.Options.Endpoints.Contains(followed)
            || (!to.IsRetired && to.HasCopy && to.CopyId == from.PreviousId));

    /// <summary>
    /// Promotes the target if it has every write, and otherwise rolls back the switchover. Does nothing if the source may have lost data.
    /// </summary>
    /// <param name="isInterrupted">
    /// A function that determines from the source and target states whether the switchover is interrupted.
    /// </param>
    /// <param name="cancellationToken">A token to cancel the operation. It has no effect once servers are being modified.</param>
    public async Task RecoverAsync(Func<ServerState, ServerState, bool> isInterrupted, CancellationToken cancellationToken)
    {
        var head = await target.WaitForMasterAsync(cancellationToken).ConfigureAwait(false);
        var promotion = await target.ConnectOnceAsync(head.Endpoint, cancellationToken).ConfigureAwait(false);
        await using var closing = promotion.ConfigureAwait(false);
        var from = await source.WaitForMasterAsync(cancellationToken).ConfigureAwait(false);
        var to = await target.WaitForMasterAsync(cancellationToken).ConfigureAwait(false);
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
        else if (!ReplicationLineage.IsSourceOlder(from, to))
        {
            await RollBackAsync(from, to).ConfigureAwait(false);
            await target.SetMasterAsync(to.MasterEndpoint, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Retires the target and makes the source writable again.</summary>
    /// <exception cref="RedisAdministrationException">
    /// The source or target is unreachable, or the target was promoted concurrently.
    /// </exception>
    public async Task RollBackAsync(ServerState from, ServerState to)
    {
        await target.SetMasterAsync(ServerState.RetiredMarker, CancellationToken.None).ConfigureAwait(false);
        await Task.WhenAll(target.Options.Endpoints.Select(server => target.SendAsync(server, CloseConnections, CancellationToken.None)))
            .ConfigureAwait(false);

        // Retire the target again. This command is ordered after any in-flight promotion, including in a Raft log.
        await target.SetMasterAsync(ServerState.RetiredMarker, CancellationToken.None).ConfigureAwait(false);
        var retired = await target.WaitForMasterAsync(CancellationToken.None).ConfigureAwait(false);

        // Promotion changes a standalone server's replication ID and clears a Raft group's. If this rollback was delayed, the
        // promotion could be from a later switchover, so also compare with the source's latest replication ID.
        var latest = await source.WaitForMasterAsync(CancellationToken.None).ConfigureAwait(false);
        var wasPromoted = retired.PreviousId == from.StreamId || retired.PreviousId == latest.StreamId;
        var hasChanged = retired.CopyId != to.CopyId && !retired.IsCopyOf(from) && !retired.IsCopying;
        if (hasChanged && (retired.IsInGroup ? retired.CopyId is null : wasPromoted))
        {
            await target.SetMasterAsync(master: null, CancellationToken.None).ConfigureAwait(false);
            throw new RedisAdministrationException(
                $"{target.Options.Name} was promoted in the meantime and may have newer data. Migrate back instead.");
        }

        await source.SetMasterAsync(master: null, CancellationToken.None).ConfigureAwait(false);
        await source.SaveRoleAsync(from).ConfigureAwait(false);
    }
}
