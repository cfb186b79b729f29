using RedisLib.Connections;

namespace RedisLib.Administration.Migration;

/// <summary>Performs one attempt to switch writes from the source to the target.</summary>
/// <remarks>
/// The source is retired before the target is promoted, so they never accept writes at the same time. The target's offset is verified
/// between those two steps. Correctness therefore doesn't depend on the write pause, which only keeps clients from seeing errors.
/// </remarks>
internal sealed class Switchover(MigrationSide source, MigrationSide target, TimeSpan maxPause)
{
    /// <summary>The polling interval. It is as short as possible because every delay extends the write pause.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// The time after the source is retired during which it can safely be made writable again, because apps have not yet started recovery.
    /// </summary>
    private static readonly TimeSpan UndoWindow = SwitchRecovery.ApplicationDelay * 0.7;

    /// <summary>
    /// The maximum time to wait for the target after the source is retired. The other half of the undo window is reserved for the rollback.
    /// </summary>
    private static readonly TimeSpan VerificationTimeout = UndoWindow / 2;

    private readonly Deadline _deadline = new(TimeProvider.System, maxPause);
    private readonly SwitchRecovery _recovery = new(source, target);

    /// <summary>
    /// Performs the switchover and returns the state of the new master. On failure, the source is made writable again if that is safe.
    /// </summary>
    /// <param name="state">The migration state before the switchover.</param>
    /// <param name="promotion">A connection to the target that doesn't reconnect. See <see cref="SwitchRecovery"/>.</param>
    /// <param name="cancellationToken">A token to abort the switchover. It has no effect after the promotion command is sent.</param>
    public async Task<ServerState> RunAsync(MigrationState state, NodeConnection promotion, CancellationToken cancellationToken)
    {
        var from = state.From;
        Deadline? undo = null;
        try
        {
            await source.PauseAsync(from, maxPause, cancellationToken).ConfigureAwait(false);
            await WaitUntilEqualAsync(mustBeRetired: false, cancellationToken).ConfigureAwait(false);
            undo = new Deadline(TimeProvider.System, UndoWindow);
            await source.RunAsync(from.Endpoint, MigrationSide.Follow(ServerState.RetiredMarker), default).ConfigureAwait(false);
            var to = await VerifyAsync(cancellationToken).ConfigureAwait(false);

            // Persist the retired role so that the source can't restart as a master. Abort if it has already crashed or restarted.
            if (!await source.SaveRoleAsync(from).ConfigureAwait(false)
                && await source.FindMasterAsync(cancellationToken).ConfigureAwait(false) is not { IsRetired: true })
            {
                throw new RedisAdministrationException($"{from.Endpoint} stopped or restarted during the switchover.");
            }

            if (!to.IsWritable && await TryPromoteAsync(promotion).ConfigureAwait(false))
            {
                return to;
            }
        }
        catch (Exception failure) when (failure is RedisException or OperationCanceledException)
        {
            // Don't roll back blindly if the target is writable. It may have restarted as a master, and apps may be using it.
            if (undo is not null && await IsTargetWritableAsync().ConfigureAwait(false))
            {
                return await ResolveOutcomeAsync(state).ConfigureAwait(false);
            }

            // Don't roll back if an earlier attempt retired the source, because that attempt's promotion may still arrive.
            if (from.IsRetired || (undo is { } window && !await TryUndoAsync(window).ConfigureAwait(false)))
            {
                throw CreateInterruptedException(failure);
            }

            cancellationToken.ThrowIfCancellationRequested();
            throw CreateAbortedException(failure.Message, failure);
        }
        finally
        {
            // Unpause last, so that paused writes don't fail with READONLY when the switchover is aborted.
            await source.UnpauseAsync(from).ConfigureAwait(false);
        }

        return await ResolveOutcomeAsync(state).ConfigureAwait(false);
    }

    /// <summary>Promotes the target. Returns false if the outcome is unknown, and throws if the promotion definitely failed.</summary>
    private static async Task<bool> TryPromoteAsync(NodeConnection promotion)
    {
        try
        {
            await AdministeredNodes.RunAsync(promotion, MigrationSide.Promote, CancellationToken.None).ConfigureAwait(false);
            return true;
        }
        catch (RedisAdministrationException failure) when (failure.InnerException
            is RedisConnectionException { MayHaveBeenApplied: true } or RedisServerException { Code: not ("ERR" or "NOPERM") })
        {
            return false;
        }
    }

    private async Task<ServerState> VerifyAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(VerificationTimeout);
        try
        {
            return await WaitUntilEqualAsync(mustBeRetired: true, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new RedisAdministrationException(
                $"The source and target did not confirm the last writes within {VerificationTimeout.TotalMilliseconds:F0} ms. Try again.");
        }
    }

    private async Task<ServerState> WaitUntilEqualAsync(bool mustBeRetired, CancellationToken cancellationToken)
    {
        while (true)
        {
            var from = await source.FindMasterAsync(cancellationToken).ConfigureAwait(false);
            var to = await target.FindMasterAsync(cancellationToken).ConfigureAwait(false);

            // If the source is retired, a writable target was promoted or restarted. A retired target means a rollback is in progress.
            if (from is not null && to is { IsRetired: false }
                && (to.IsWritable ? from.IsRetired : (from.IsRetired || !mustBeRetired) && to.HasAllOf(from)))
            {
                return to;
            }

            if (_deadline.HasPassed)
            {
                throw new RedisAdministrationException(from is null ? source.Error
                    : to is null ? target.Error
                    : $"{to.Endpoint} did not receive the last writes within {maxPause.TotalMilliseconds:F0} ms (MaxPause). Try again.");
            }

            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<bool> IsTargetWritableAsync()
    {
        using var limit = new CancellationTokenSource(AdministeredNodes.ReplyTimeout);
        try
        {
            return await target.FindMasterAsync(limit.Token).ConfigureAwait(false) is { IsWritable: true };
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Makes the source writable again. Returns false if that doesn't succeed before the deadline.</summary>
    private async Task<bool> TryUndoAsync(Deadline window)
    {
        while (!window.HasPassed)
        {
            if (await source.FindMasterAsync(CancellationToken.None).ConfigureAwait(false) is { } master && !window.HasPassed
                && (await source.SendAsync(master.Endpoint, MigrationSide.Promote, default).ConfigureAwait(false)).Error is null)
            {
                await source.SaveRoleAsync(master).ConfigureAwait(false);
                return true;
            }

            await Task.Delay(PollInterval, CancellationToken.None).ConfigureAwait(false);
        }

        return false;
    }

    /// <summary>
    /// Resolves an uncertain switchover by checking whether the target was promoted with its data intact. The target may already have
    /// accepted writes.
    /// </summary>
    private async Task<ServerState> ResolveOutcomeAsync(MigrationState before)
    {
        MigrationState state;
        try
        {
            await _recovery.RecoverAsync(before.IsInterrupted, CancellationToken.None).ConfigureAwait(false);
            state = before with
            {
                From = await source.WaitForMasterAsync(CancellationToken.None).ConfigureAwait(false),
                To = await target.WaitForMasterAsync(CancellationToken.None).ConfigureAwait(false),
            };
        }
        catch (RedisAdministrationException failure)
        {
            throw CreateInterruptedException(failure);
        }

        if (state.Phase == MigrationPhase.TargetLostData && (state.To.Keys == 0 || ReplicationLineage.IsUnusedCopy(state.From, state.To)))
        {
            await _recovery.RollBackAsync(state.From, state.To).ConfigureAwait(false);
            await target.SetMasterAsync(state.SourceAddress, CancellationToken.None).ConfigureAwait(false);
            throw CreateAbortedException($"{state.To.Endpoint} restarted without its data.");
        }

        state.RequireIntactData();
        return state.Phase == MigrationPhase.Switched ? state.To : throw CreateAbortedException("The promotion did not take effect.");
    }

    private RedisAdministrationException CreateAbortedException(string cause, Exception? failure = null) =>
        new($"The switchover was aborted. {source.Options.Name} continues to accept writes. {cause}", failure);

    private RedisAdministrationException CreateInterruptedException(Exception failure) => new(
        "The switchover was interrupted, and both sides may be read-only. When both are reachable, rerun or cancel the migration. "
        + $"If {target.Options.Name} is permanently lost, run REPLICAOF NO ONE on {source.Options.Name}. {failure.Message}",
        failure);
}
