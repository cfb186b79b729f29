namespace RedisLib.Administration.Migration;

/// <summary>
/// Reads the state of a running migration and prevents a Redis or Valkey target from resynchronizing with a restarted source.
/// </summary>
internal sealed class MigrationReader(MigrationOptions options, MigrationSide source, MigrationSide target)
{
    /// <summary>The last state in which the target was replicating from the source, or null if it is not replicating.</summary>
    private MigrationState? _following;

    /// <summary>Gets or sets whether this process has started a switchover whose outcome is not yet confirmed.</summary>
    public bool IsSwitching { get; set; }

    /// <summary>Gets how long to wait for an unavailable source or target. The link timeout leaves enough time for a restart.</summary>
    private TimeSpan Timeout => options.LinkTimeout;

    /// <summary>Reads the migration state without modifying any server.</summary>
    public async Task<MigrationState> ReadAsync(CancellationToken cancellationToken)
    {
        var from = await source.WaitForMasterAsync(cancellationToken).ConfigureAwait(false);
        var state = CreateState(from, await target.WaitForMasterAsync(cancellationToken).ConfigureAwait(false));
        _following = state.IsFollowingSource ? _following ?? state : null;
        return state;
    }

    /// <summary>
    /// Reads the migration state, waiting for a side that is restarting. Detaches an unprotected target if the source may have restarted.
    /// </summary>
    public async Task<MigrationState> WatchAsync(CancellationToken cancellationToken)
    {
        var from = await source.InspectAsync(cancellationToken).ConfigureAwait(false);
        if (_following is { From: { IsInGroup: false } before, To.CanProtectData: false } && from?.RunId != before.RunId)
        {
            _following = null;
            await DetachUntilVerifiedAsync(before, cancellationToken).ConfigureAwait(false);
            from = null;
        }

        from ??= await source.WaitForMasterAsync(Timeout, cancellationToken).ConfigureAwait(false);
        var state = CreateState(from, await target.WaitForMasterAsync(Timeout, cancellationToken).ConfigureAwait(false));
        _following = state.IsFollowingSource ? state : null;
        return state;
    }

    private MigrationState CreateState(ServerState from, ServerState to) => new(options, from, to) { WasFollowing = IsSwitching };

    /// <summary>
    /// Detaches the target from the source until the source's data is verified. Otherwise, Redis and Valkey would resynchronize with any
    /// server that starts at the master's address.
    /// </summary>
    private async Task DetachUntilVerifiedAsync(ServerState before, CancellationToken cancellationToken)
    {
        if (await target.InspectAsync(cancellationToken).ConfigureAwait(false) is not { HasCopy: true, IsRetired: false })
        {
            return;
        }

        await target.SetMasterAsync(ServerState.DetachedMarker, cancellationToken).ConfigureAwait(false);
        var from = await source.WaitForMasterAsync(Timeout, cancellationToken).ConfigureAwait(false);
        var to = await target.WaitForMasterAsync(Timeout, cancellationToken).ConfigureAwait(false);
        var state = CreateState(from, to);
        var isPromotedReplica = from.Endpoint != before.Endpoint && from.PreviousId == to.CopyId;
        var hasAllWrites = from.PreviousId == to.CopyId ? from.PreviousOffset >= to.CopyOffset : to.HasAllOf(from) && from.IsRetired;
        state.Require(
            from.RunId == before.RunId || isPromotedReplica || hasAllWrites,
            $"{options.Source.Name} (keys: {from.Keys}) has restarted and may have older data than the copy in {options.Target.Name} "
            + $"(keys: {to.Keys}). Replication was stopped. To continue with the copy, keep the target. "
            + $"To continue with the data in {options.Source.Name}, cancel the migration and run it again with overwrite.");
        await target.SetMasterAsync(state.SourceAddress, cancellationToken).ConfigureAwait(false);
    }
}
