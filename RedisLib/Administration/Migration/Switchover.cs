using RedisLib.Connections;

namespace RedisLib.Administration.Migration;

/// <summary>
/// One attempt to move the writes. The source is retired before the target is promoted, so both never take writes. The proof that the
/// target has all of them is read in between, so it does not depend on the pause, which only spares clients errors.
/// </summary>
internal sealed class Switchover(MigrationSide source, MigrationSide target, TimeSpan maxPause)
{
    /// <summary>The shortest wait there is: each one adds to the pause.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(1);

    private readonly Deadline _deadline = new(TimeProvider.System, maxPause);

    /// <summary>Switches, and returns the new master. A failure gives the writes back to the source wherever that is safe.</summary>
    public async Task<ServerState> RunAsync(ServerState from, CancellationToken cancellationToken)
    {
        var mayBeRetired = false;
        try
        {
            await source.PauseAsync(from, maxPause, cancellationToken).ConfigureAwait(false);
            await WaitUntilEqualAsync(mustBeRetired: false, cancellationToken).ConfigureAwait(false);
            mayBeRetired = true;
            await source.RunAsync(from.Endpoint, MigrationSide.Follow(ServerState.Nowhere), default).ConfigureAwait(false);
            var to = await WaitUntilEqualAsync(mustBeRetired: true, cancellationToken).ConfigureAwait(false);
            if (!to.IsWritable && await TryPromoteAsync(to).ConfigureAwait(false))
            {
                return to;
            }
        }
        catch (Exception failure) when (failure is RedisException or OperationCanceledException)
        {
            if (from.IsRetired)
            {
                // The promotion of an earlier attempt may still arrive.
                throw Interrupted(failure);
            }

            if (mayBeRetired)
            {
                await InsistAsync(source).ConfigureAwait(false);
            }

            cancellationToken.ThrowIfCancellationRequested();
            throw new RedisAdministrationException(
                $"The switch was given up. {source.Options.Name} keeps the writes, and nothing is lost. {failure.Message}", failure);
        }
        finally
        {
            // The pause ends last, so that the writes that it holds never meet the READONLY of a switch that is given up.
            await source.UnpauseAsync(from).ConfigureAwait(false);
        }

        return await SettlePromotionAsync(from).ConfigureAwait(false);
    }

    private async Task<ServerState> WaitUntilEqualAsync(bool mustBeRetired, CancellationToken cancellationToken)
    {
        while (true)
        {
            var from = await source.LookAsync(cancellationToken).ConfigureAwait(false);
            var to = await target.LookAsync(cancellationToken).ConfigureAwait(false);

            // A writable target beside a retired source has been promoted meanwhile, and applications may use it already.
            if (from is not null && to is not null
                && (to.IsWritable ? from.IsRetired : (from.IsRetired || !mustBeRetired) && to.HasAllOf(from)))
            {
                return to;
            }

            if (_deadline.HasPassed)
            {
                throw new RedisAdministrationException(from is null ? source.Problem
                    : to is null ? target.Problem
                    : $"{to.Endpoint} did not have the last writes within {maxPause.TotalMilliseconds:F0} ms (MaxPause). Try again.");
            }

            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Returns false where the outcome is unknown, and throws where the target certainly was not promoted.</summary>
    private async Task<bool> TryPromoteAsync(ServerState to)
    {
        try
        {
            await target.RunAsync(to.Endpoint, MigrationSide.Promote, CancellationToken.None).ConfigureAwait(false);
            return true;
        }
        catch (RedisAdministrationException failure) when (failure.InnerException
            is RedisConnectionException { MayHaveBeenApplied: true } or RedisServerException { Code: not ("ERR" or "NOPERM") })
        {
            return false;
        }
    }

    /// <summary>The target may have taken writes by now, so the only safe way leads forward.</summary>
    private async Task<ServerState> SettlePromotionAsync(ServerState from)
    {
        await InsistAsync(target).ConfigureAwait(false);
        var to = await target.HeadAsync(CancellationToken.None).ConfigureAwait(false);
        return to.IsInGroup || to.Offset >= from.Offset ? to : throw new RedisAdministrationException(
            $"{to.Endpoint} restarted during the switch. It takes the writes, but may lack data that {source.Options.Name} still has. "
            + "Compare the two before you remove either.");
    }

    private async Task InsistAsync(MigrationSide side)
    {
        try
        {
            await side.SetMasterAsync(master: null, CancellationToken.None).ConfigureAwait(false);
        }
        catch (RedisAdministrationException failure)
        {
            throw Interrupted(failure);
        }
    }

    private RedisAdministrationException Interrupted(Exception failure) => new(
        "The switch is interrupted: nothing is lost, but possibly neither side takes writes. Switch again or cancel when both answer. "
        + $"If {target.Options.Name} is gone for good, run REPLICAOF NO ONE on {source.Options.Name}. {failure.Message}",
        failure);
}
