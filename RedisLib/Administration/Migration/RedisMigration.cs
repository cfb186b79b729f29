using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace RedisLib.Administration.Migration;

/// <summary>
/// Moves live data and its writers from one side to another: point, wait until caught up, switch. The way back is a migration with the
/// sides exchanged. Applications follow by <see cref="RedisOptions.MigrationTarget"/>.
/// </summary>
/// <remarks>
/// The phase is in the servers, so another process can continue a migration. Run one step at a time. A step that fails throws
/// <see cref="RedisAdministrationException"/> with the cause and the remedy.
/// </remarks>
public sealed class RedisMigration : IAsyncDisposable
{
    /// <summary>One attempt may meet an election or a restart. Several failures in a row have a cause that needs an operator.</summary>
    private const int Attempts = 3;

    /// <summary>The time between attempts, in which the calls that waited during a failed switch get through.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    private readonly MigrationOptions _options;
    private readonly MigrationSide _source;
    private readonly MigrationSide _target;
    private readonly LinkSettings _settings;
    private readonly MigrationReader _reader;
    private readonly SwitchRecovery _recovery;
    private readonly ILogger _logger;

    /// <summary>Prepares a migration, and changes nothing yet.</summary>
    /// <param name="options">The sides and the limits.</param>
    /// <param name="logger">The log of the phases and the progress, or null for none.</param>
    /// <exception cref="RedisConfigurationException">An option is wrong, or a side is a cluster or has sentinels.</exception>
    public RedisMigration(MigrationOptions options, ILogger? logger = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        RedisOptions.RequirePositive(options.MaxPause, nameof(options.MaxPause));
        RedisOptions.RequirePositive(options.LinkTimeout, nameof(options.LinkTimeout));
        RedisConfigurationException.ThrowUnless(options.MaxFullSyncs > 0, nameof(options.MaxFullSyncs), "it must be at least 1.");
        _source = new MigrationSide(options.Source.ValidatedForMigration(nameof(options.Source)));
        _target = new MigrationSide(options.Target.ValidatedForMigration(nameof(options.Target)));
        _options = options with { Source = _source.Options, Target = _target.Options };
        _settings = new LinkSettings(_source.Options, _target);
        _reader = new MigrationReader(_options, _source, _target);
        _recovery = new SwitchRecovery(_source, _target);
        _logger = logger ?? NullLogger.Instance;
    }

    /// <summary>Makes a side read-only and keeps its data, as a switch does. Use it for an old side that restarted as a master.</summary>
    public static async Task RetireAsync(RedisOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        var side = new MigrationSide(options.ValidatedForMigration(nameof(options)));
        await using var closing = side.ConfigureAwait(false);
        await side.SetMasterAsync(ServerState.Nowhere, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Runs the steps that remain, also after an earlier process was interrupted. It makes up to three attempts if a switch is given up or
    /// the target restarts.
    /// </summary>
    /// <inheritdoc cref="PointAsync" path="/param"/>
    public async Task<SwitchResult> RunAsync(bool overwrite = false, CancellationToken cancellationToken = default)
    {
        for (var attempt = 1; ; attempt++)
        {
            var state = await _reader.WatchAsync(cancellationToken).ConfigureAwait(false);
            if (state.Phase == MigrationPhase.Interrupted)
            {
                await _recovery.RecoverAsync(state.IsInterrupted, cancellationToken).ConfigureAwait(false);
                state = await _reader.WatchAsync(cancellationToken).ConfigureAwait(false);
            }

            state.RequireIntactData();
            if (state.Phase != MigrationPhase.Switched)
            {
                await PointAsync(overwrite, cancellationToken).ConfigureAwait(false);
                if (!await TryCatchUpAsync(mayRestart: attempt < Attempts, cancellationToken).ConfigureAwait(false))
                {
                    continue;
                }
            }

            try
            {
                return await SwitchAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (RedisAdministrationException failure) when (attempt < Attempts)
            {
                _logger.SwitchFailed(failure.Message);
                await _reader.WatchAsync(cancellationToken).ConfigureAwait(false);
                await Task.Delay(RetryDelay, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Asks both sides for the phase.</summary>
    public async Task<MigrationPhase> ReadPhaseAsync(CancellationToken cancellationToken = default) =>
        (await _reader.ReadAsync(cancellationToken).ConfigureAwait(false)).Phase;

    /// <summary>Makes the target follow the source. The target refuses writes from now on; the source goes on serving.</summary>
    /// <param name="overwrite">
    /// Whether data of the target may be replaced. Otherwise a target with keys or functions is refused. It doesn't apply in the phase
    /// <see cref="MigrationPhase.SourceRestarted"/>.
    /// </param>
    /// <param name="cancellationToken">Ends the wait. A target that follows goes on until <see cref="CancelAsync"/>.</param>
    public async Task PointAsync(bool overwrite = false, CancellationToken cancellationToken = default)
    {
        await MigrationChecks.CheckSidesAsync(_source, _target, cancellationToken).ConfigureAwait(false);
        var state = await _reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        state.RequireIntactData();
        await MigrationChecks.CheckSourceAsync(_source, state.From, cancellationToken).ConfigureAwait(false);
        _reader.IsSwitching = false;
        try
        {
            if (!overwrite && !state.IsPointed)
            {
                // A write between the check and REPLICAOF would be acknowledged and then replaced.
                await _target.PauseAsync(state.To, _target.Options.OperationTimeout, cancellationToken).ConfigureAwait(false);
                var paused = await _target.HeadAsync(cancellationToken).ConfigureAwait(false);
                if (!Lineage.IsUnusedCopy(state.From, paused))
                {
                    await MigrationChecks.CheckEmptyAsync(_target, state.To, cancellationToken).ConfigureAwait(false);
                }
            }

            await LinkAsync(state, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await _target.UnpauseAsync(state.To).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Waits until the target is at most 200 ms behind, and reports to <see cref="MigrationOptions.Progress"/>. After a failover of either
    /// side it points the target again.
    /// </summary>
    public Task WaitUntilCaughtUpAsync(CancellationToken cancellationToken = default) =>
        TryCatchUpAsync(mayRestart: false, cancellationToken);

    /// <summary>
    /// Pauses the writes, retires the source, and promotes the target once it has every write. If the target does not get there within
    /// <see cref="MigrationOptions.MaxPause"/>, the source keeps the writes and the target goes on following.
    /// </summary>
    public async Task<SwitchResult> SwitchAsync(CancellationToken cancellationToken = default)
    {
        var state = await _reader.WatchAsync(cancellationToken).ConfigureAwait(false);
        state.RequireIntactData();
        if (state.Phase == MigrationPhase.Switched)
        {
            return await CompleteAsync(state, TimeSpan.Zero).ConfigureAwait(false);
        }

        state.Require(state.Phase is MigrationPhase.Following or MigrationPhase.Interrupted, "Point the target and let it catch up first.");
        await MigrationChecks.CheckRoomAsync(_target, state.To, cancellationToken).ConfigureAwait(false);
        var promotion = await _target.ConnectOnceAsync(state.To.Endpoint, cancellationToken).ConfigureAwait(false);
        await using var closing = promotion.ConfigureAwait(false);
        _reader.IsSwitching = true;
        var hadCredentials = await _settings.RestoreCredentialsAsync(state.To).ConfigureAwait(false);
        var start = Stopwatch.GetTimestamp();
        try
        {
            var to = await new Switchover(_source, _target, _options.MaxPause)
                .RunAsync(state with { WasFollowing = true }, promotion, cancellationToken).ConfigureAwait(false);
            return await CompleteAsync(state with { To = to }, Stopwatch.GetElapsedTime(start)).ConfigureAwait(false);
        }
        catch (Exception failure) when (hadCredentials && failure is (RedisException or OperationCanceledException))
        {
            // A target that goes on following must be able to reconnect. A failure here must not hide the one of the switch.
            if (await _source.LookAsync(CancellationToken.None).ConfigureAwait(false) is { IsWritable: true })
            {
                await _settings.ApplyAsync(state.To, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            throw;
        }
    }

    /// <summary>
    /// Switches to the target's copy after the source has restarted, without comparing the two. The source is retired with its data. Writes
    /// that it has accepted since its restart don't reach the target.
    /// </summary>
    public async Task<SwitchResult> KeepTargetAsync(CancellationToken cancellationToken = default)
    {
        var state = await _reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        state.Require(
            state is { Phase: MigrationPhase.SourceRestarted, To.HasCopy: true },
            "Only a target whose source has restarted can be kept. Run the migration instead.");
        var start = Stopwatch.GetTimestamp();
        await _source.SetMasterAsync(ServerState.Nowhere, cancellationToken).ConfigureAwait(false);
        await _target.SetMasterAsync(master: null, CancellationToken.None).ConfigureAwait(false);
        return await CompleteAsync(state, Stopwatch.GetElapsedTime(start)).ConfigureAwait(false);
    }

    /// <summary>
    /// Ends a migration before its switch, or one whose target has lost its data. The source takes the writes, and the target is retired
    /// with the data that it has.
    /// </summary>
    public async Task CancelAsync(CancellationToken cancellationToken = default)
    {
        var state = await _reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        state.Require(state.Phase != MigrationPhase.Switched, "The target may have newer data: migrate back instead.");
        if (state.Phase is not (MigrationPhase.Apart or MigrationPhase.TargetRetired))
        {
            await (state.From.IsRetired
                ? _recovery.RollBackAsync(state.From, state.To)
                : _target.SetMasterAsync(ServerState.Nowhere, cancellationToken)).ConfigureAwait(false);
        }

        await _settings.RestoreAsync().ConfigureAwait(false);
    }

    /// <summary>Closes the connections. The servers stay in their phase.</summary>
    public async ValueTask DisposeAsync()
    {
        await _source.DisposeAsync().ConfigureAwait(false);
        await _target.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Returns false if the target has restarted as a master and <paramref name="mayRestart"/> allows that.</summary>
    private async Task<bool> TryCatchUpAsync(bool mayRestart, CancellationToken cancellationToken)
    {
        var catchUp = new CatchUp(_options, _logger);
        while (true)
        {
            var state = await _reader.WatchAsync(cancellationToken).ConfigureAwait(false);
            if (mayRestart && state is { Phase: MigrationPhase.Apart, To.IsWritable: true })
            {
                return false;
            }

            if (catchUp.Observe(state))
            {
                return true;
            }

            if (catchUp.RepeatedFailure is { } cause)
            {
                // Each further attempt would cost the source a snapshot.
                await CancelAsync(cancellationToken).ConfigureAwait(false);
                throw new RedisAdministrationException(
                    $"The migration from {_source.Options.Name} to {_target.Options.Name} was canceled after {cause}");
            }

            if (catchUp.NeedsLink)
            {
                await LinkAsync(state, cancellationToken).ConfigureAwait(false);
            }

            await Task.Delay(CatchUp.PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task LinkAsync(MigrationState state, CancellationToken cancellationToken)
    {
        await _settings.ApplyAsync(state.To, cancellationToken).ConfigureAwait(false);
        if (state.To.Followed != state.SourceAddress || state.To.HasStopped)
        {
            await _target.SetMasterAsync(state.SourceAddress, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<SwitchResult> CompleteAsync(MigrationState state, TimeSpan pause)
    {
        _reader.IsSwitching = false;
        var isSaved = await _source.SaveRoleAsync(state.From).ConfigureAwait(false);
        await _settings.RestoreAsync().ConfigureAwait(false);
        await TargetConfiguration.SaveAsync(_source, state.From, _target, state.To).ConfigureAwait(false);
        _logger.MigrationReached(_source.Options.Name, _target.Options.Name, MigrationPhase.Switched);
        return new SwitchResult(state.From.Endpoint, state.To.Endpoint, pause, isSaved);
    }
}
