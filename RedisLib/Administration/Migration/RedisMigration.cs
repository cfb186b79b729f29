using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace RedisLib.Administration.Migration;

/// <summary>
/// Migrates live data from one Redis deployment to another. The target replicates from the source, catches up, and is then promoted in a
/// switchover.
/// </summary>
/// <remarks>
/// <para>Apps follow the switchover if <see cref="RedisOptions.MigrationTarget"/> is set. To migrate back, run a migration with the source
/// and target swapped.</para>
/// <para>The phase is derived from the servers' state, so another process can resume a migration. Run only one step at a time. A step that
/// fails throws a <see cref="RedisAdministrationException"/> that describes the cause and how to fix it.</para>
/// </remarks>
public sealed class RedisMigration : IAsyncDisposable
{
    /// <summary>
    /// The maximum number of migration attempts. A single attempt can fail because of an election or restart, but repeated failures need an
    /// operator's attention.
    /// </summary>
    private const int MaxAttempts = 3;

    /// <summary>The delay between attempts, which lets calls that were paused during a failed switchover complete.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    private readonly MigrationOptions _options;
    private readonly MigrationSide _source;
    private readonly MigrationSide _target;
    private readonly LinkSettings _settings;
    private readonly MigrationReader _reader;
    private readonly SwitchRecovery _recovery;
    private readonly ILogger _logger;

    /// <summary>Initializes a new instance of the <see cref="RedisMigration"/> class. No server is modified until a step is run.</summary>
    /// <param name="options">The migration options.</param>
    /// <param name="logger">The logger for phase changes and progress, or <see langword="null"/> to disable logging.</param>
    /// <exception cref="RedisConfigurationException">
    /// An option is invalid, or the source or target uses Cluster or Sentinel mode.
    /// </exception>
    public RedisMigration(MigrationOptions options, ILogger? logger = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        RedisOptions.RequirePositive(options.MaxPause, nameof(options.MaxPause));
        RedisOptions.RequirePositive(options.LinkTimeout, nameof(options.LinkTimeout));
        RedisConfigurationException.ThrowUnless(options.MaxFullSyncs > 0, nameof(options.MaxFullSyncs), "The value must be at least 1.");
        _source = new MigrationSide(options.Source.ValidatedForMigration(nameof(options.Source)));
        _target = new MigrationSide(options.Target.ValidatedForMigration(nameof(options.Target)));
        _options = options with { Source = _source.Options, Target = _target.Options };
        _settings = new LinkSettings(_source.Options, _target);
        _reader = new MigrationReader(_options, _source, _target);
        _recovery = new SwitchRecovery(_source, _target);
        _logger = logger ?? NullLogger.Instance;
    }

    /// <summary>
    /// Makes a deployment read-only while keeping its data, as a switchover does to the source. Use this method if a former source has
    /// restarted as a master.
    /// </summary>
    public static async Task RetireAsync(RedisOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        var side = new MigrationSide(options.ValidatedForMigration(nameof(options)));
        await using var closing = side.ConfigureAwait(false);
        await side.SetMasterAsync(ServerState.RetiredMarker, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Runs all remaining steps of the migration, resuming an interrupted migration if there is one. Makes up to three attempts if the
    /// switchover is aborted or the target restarts.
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
                if (!await TryCatchUpAsync(mayRestart: attempt < MaxAttempts, cancellationToken).ConfigureAwait(false))
                {
                    continue;
                }
            }

            try
            {
                return await SwitchAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (RedisAdministrationException failure) when (attempt < MaxAttempts)
            {
                _logger.SwitchFailed(failure.Message);
                await _reader.WatchAsync(cancellationToken).ConfigureAwait(false);
                await Task.Delay(RetryDelay, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Queries the source and target and returns the current phase of the migration.</summary>
    public async Task<MigrationPhase> ReadPhaseAsync(CancellationToken cancellationToken = default) =>
        (await _reader.ReadAsync(cancellationToken).ConfigureAwait(false)).Phase;

    /// <summary>
    /// Configures the target to replicate from the source. The target becomes read-only, and the source continues to serve requests.
    /// </summary>
    /// <param name="overwrite">
    /// Whether to overwrite existing data on the target. If <see langword="false"/>, the method throws if the target has keys or functions.
    /// Has no effect in the <see cref="MigrationPhase.SourceRestarted"/> phase.
    /// </param>
    /// <param name="cancellationToken">
    /// A token to cancel the wait. Replication that has already started continues until <see cref="CancelAsync"/> is called.
    /// </param>
    public async Task PointAsync(bool overwrite = false, CancellationToken cancellationToken = default)
    {
        await MigrationChecks.CheckSidesAsync(_source, _target, cancellationToken).ConfigureAwait(false);
        var state = await _reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        state.RequireIntactData();
        await MigrationChecks.CheckSourceAsync(_source, state.From, cancellationToken).ConfigureAwait(false);
        _reader.IsSwitching = false;
        try
        {
            if (!overwrite && !state.IsReplicating)
            {
                // Pause writes. Otherwise, a write between the check and REPLICAOF would be acknowledged and then lost.
                await _target.PauseAsync(state.To, _target.Options.OperationTimeout, cancellationToken).ConfigureAwait(false);
                var paused = await _target.WaitForMasterAsync(cancellationToken).ConfigureAwait(false);
                if (!ReplicationLineage.IsUnusedCopy(state.From, paused))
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
    /// Waits until the target's replication lag is at most 200 milliseconds, reporting progress to <see cref="MigrationOptions.Progress"/>.
    /// If either side fails over, replication is reconfigured automatically.
    /// </summary>
    public Task WaitUntilCaughtUpAsync(CancellationToken cancellationToken = default) =>
        TryCatchUpAsync(mayRestart: false, cancellationToken);

    /// <summary>
    /// Performs the switchover: pauses writes, retires the source, and promotes the target once it has received every write.
    /// </summary>
    /// <remarks>
    /// If the target doesn't catch up within <see cref="MigrationOptions.MaxPause"/>, the switchover is aborted. The source resumes
    /// accepting writes, and the target continues to replicate.
    /// </remarks>
    public async Task<SwitchResult> SwitchAsync(CancellationToken cancellationToken = default)
    {
        var state = await _reader.WatchAsync(cancellationToken).ConfigureAwait(false);
        state.RequireIntactData();
        if (state.Phase == MigrationPhase.Switched)
        {
            return await CompleteAsync(state, TimeSpan.Zero).ConfigureAwait(false);
        }

        state.Require(
            state.Phase is MigrationPhase.Following or MigrationPhase.Interrupted,
            "Start replication to the target and wait for it to catch up first.");
        await MigrationChecks.CheckMemoryAsync(_target, state.To, cancellationToken).ConfigureAwait(false);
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
            // Reapply the credentials so that the target can reconnect. Suppress errors so that they don't hide the switchover failure.
            if (await _source.FindMasterAsync(CancellationToken.None).ConfigureAwait(false) is { IsWritable: true })
            {
                await _settings.ApplyAsync(state.To, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            throw;
        }
    }

    /// <summary>
    /// Promotes the target after the source has restarted, without comparing their data. The source is retired and keeps its data. Writes
    /// that the source accepted after its restart are not copied to the target.
    /// </summary>
    public async Task<SwitchResult> KeepTargetAsync(CancellationToken cancellationToken = default)
    {
        var state = await _reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        state.Require(
            state is { Phase: MigrationPhase.SourceRestarted, To.HasCopy: true },
            "The target can be kept only after the source has restarted. Run the migration instead.");
        var start = Stopwatch.GetTimestamp();
        await _source.SetMasterAsync(ServerState.RetiredMarker, cancellationToken).ConfigureAwait(false);
        await _target.SetMasterAsync(master: null, CancellationToken.None).ConfigureAwait(false);
        return await CompleteAsync(state, Stopwatch.GetElapsedTime(start)).ConfigureAwait(false);
    }

    /// <summary>
    /// Cancels a migration that has not switched over, or whose target has lost its data. The source accepts writes afterward. If the
    /// migration had started, the target is retired and keeps its current data.
    /// </summary>
    public async Task CancelAsync(CancellationToken cancellationToken = default)
    {
        var state = await _reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        state.Require(state.Phase != MigrationPhase.Switched, "The target may have newer data. Migrate back instead.");
        if (state.Phase is not (MigrationPhase.Apart or MigrationPhase.TargetRetired))
        {
            await (state.From.IsRetired
                ? _recovery.RollBackAsync(state.From, state.To)
                : _target.SetMasterAsync(ServerState.RetiredMarker, cancellationToken)).ConfigureAwait(false);
        }

        await _settings.RestoreAsync().ConfigureAwait(false);
    }

    /// <summary>Closes the connections to the servers. The migration remains in its current phase.</summary>
    public async ValueTask DisposeAsync()
    {
        await _source.DisposeAsync().ConfigureAwait(false);
        await _target.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Waits for the target to catch up. Returns false if <paramref name="mayRestart"/> is true and the target has restarted as a master.
    /// </summary>
    private async Task<bool> TryCatchUpAsync(bool mayRestart, CancellationToken cancellationToken)
    {
        var catchUp = new CatchUpMonitor(_options, _logger);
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
                // Stop replicating, because every further attempt makes the source write another snapshot.
                await CancelAsync(cancellationToken).ConfigureAwait(false);
                throw new RedisAdministrationException(
                    $"The migration from {_source.Options.Name} to {_target.Options.Name} was canceled after {cause}");
            }

            if (catchUp.NeedsLink)
            {
                await LinkAsync(state, cancellationToken).ConfigureAwait(false);
            }

            await Task.Delay(CatchUpMonitor.PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task LinkAsync(MigrationState state, CancellationToken cancellationToken)
    {
        await _settings.ApplyAsync(state.To, cancellationToken).ConfigureAwait(false);
        if (state.To.MasterEndpoint != state.SourceAddress || state.To.HasStopped)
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
