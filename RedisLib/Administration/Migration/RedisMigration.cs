using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Connections;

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
    /// <summary>One switch may meet an election or a slow disk. Several failures in a row have a cause that needs an operator.</summary>
    private const int SwitchAttempts = 3;

    /// <summary>The lag up to which a target counts as caught up: half of the usual pause.</summary>
    private static readonly TimeSpan MaxLag = TimeSpan.FromMilliseconds(200);

    /// <summary>Several looks fit into <see cref="MaxLag"/>.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(40);

    private readonly MigrationOptions _options;
    private readonly MigrationSide _source;
    private readonly MigrationSide _target;
    private readonly LinkSettings _settings;
    private readonly ILogger _logger;

    /// <summary>Prepares a migration, and changes nothing yet.</summary>
    /// <param name="options">The sides and the limits.</param>
    /// <param name="logger">The log of the phases, or null for none.</param>
    /// <exception cref="RedisConfigurationException">An option is wrong, or a side is a cluster or has sentinels.</exception>
    public RedisMigration(MigrationOptions options, ILogger? logger = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        RedisOptions.RequirePositive(options.MaxPause, nameof(options.MaxPause));
        RedisOptions.RequirePositive(options.LinkTimeout, nameof(options.LinkTimeout));
        _options = options;
        _source = new MigrationSide(options.Source.ValidatedForMigration(nameof(options.Source)));
        _target = new MigrationSide(options.Target.ValidatedForMigration(nameof(options.Target)));
        _settings = new LinkSettings(_source.Options, _target);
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

    /// <summary>Runs the steps that remain. A switch that is given up is tried twice more.</summary>
    /// <inheritdoc cref="PointAsync" path="/param"/>
    public async Task<SwitchResult> RunAsync(bool overwrite = false, CancellationToken cancellationToken = default)
    {
        for (var attempt = 1; ; attempt++)
        {
            var phase = await ReadPhaseAsync(cancellationToken).ConfigureAwait(false);
            if (phase is not (MigrationPhase.Interrupted or MigrationPhase.Switched))
            {
                await PointAsync(overwrite, cancellationToken).ConfigureAwait(false);
                await WaitUntilCaughtUpAsync(cancellationToken).ConfigureAwait(false);
            }

            try
            {
                return await SwitchAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (RedisAdministrationException failure) when (attempt < SwitchAttempts)
            {
                if (await ReadPhaseAsync(cancellationToken).ConfigureAwait(false) == MigrationPhase.Switched)
                {
                    throw;
                }

                _logger.SwitchFailed(failure.Message);
            }
        }
    }

    /// <summary>Asks both sides for the phase.</summary>
    public async Task<MigrationPhase> ReadPhaseAsync(CancellationToken cancellationToken = default) =>
        (await LookAsync(cancellationToken).ConfigureAwait(false)).Phase;

    /// <summary>Makes the target follow the source. The target refuses writes from now on; the source goes on serving.</summary>
    /// <param name="overwrite">Whether data of the target may be replaced. Otherwise a target with keys or functions is refused.</param>
    /// <param name="cancellationToken">Ends the wait. A target that follows goes on until <see cref="CancelAsync"/>.</param>
    public async Task PointAsync(bool overwrite = false, CancellationToken cancellationToken = default)
    {
        await MigrationChecks.CheckSidesAsync(_source, _target, cancellationToken).ConfigureAwait(false);
        var (from, to, phase) = await LookAsync(cancellationToken).ConfigureAwait(false);
        await MigrationChecks.CheckSourceAsync(_source, from, cancellationToken).ConfigureAwait(false);
        try
        {
            if (!overwrite && !IsPointed(phase))
            {
                // A write between the check and REPLICAOF would be acknowledged and then replaced.
                await _target.PauseAsync(to, _target.Options.OperationTimeout, cancellationToken).ConfigureAwait(false);
                await MigrationChecks.CheckEmptyAsync(_target, to, cancellationToken).ConfigureAwait(false);
            }

            await LinkAsync(from, to, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await _target.UnpauseAsync(to).ConfigureAwait(false);
        }
    }

    /// <summary>Waits until the target is at most 200 ms behind. After a failover of either side it points the target again.</summary>
    public async Task WaitUntilCaughtUpAsync(CancellationToken cancellationToken = default)
    {
        (ServerState Source, Deadline Due)? mark = null;
        var unlinked = new Stopwatch();
        MigrationPhase? logged = null;
        while (true)
        {
            var (from, to, phase) = await LookAsync(cancellationToken).ConfigureAwait(false);
            Require(IsPointed(phase), phase, "Point the target at a source that takes writes first.");
            Require(!to.HasStopped, phase, $"{to.Endpoint} has stopped following: {to.LinkError}");
            if (phase != logged)
            {
                _logger.MigrationReached(_source.Options.Name, _target.Options.Name, (logged = phase).Value);
            }

            mark = mark is { Due.HasPassed: false } ? mark : (from, new Deadline(TimeProvider.System, MaxLag));
            if (phase == MigrationPhase.Following && to.HasAllOf(mark.Value.Source))
            {
                return;
            }

            unlinked.Stop();
            if (phase == MigrationPhase.Connecting || to.Followed != _options.AddressForTarget(from.Endpoint))
            {
                unlinked.Start();
                Require(unlinked.Elapsed < _options.LinkTimeout, phase, DescribeMissingLink(to));
                await LinkAsync(from, to, cancellationToken).ConfigureAwait(false);
            }

            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Pauses the writes, retires the source, and promotes the target once it has every write. If the target does not get there within
    /// <see cref="MigrationOptions.MaxPause"/>, the source keeps the writes and the target goes on following.
    /// </summary>
    public async Task<SwitchResult> SwitchAsync(CancellationToken cancellationToken = default)
    {
        var (from, to, phase) = await LookAsync(cancellationToken).ConfigureAwait(false);
        var pause = TimeSpan.Zero;
        if (phase == MigrationPhase.Switched)
        {
            await MigrationChecks.CheckMovedAsync(_source, _target, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            Require(phase is MigrationPhase.Following or MigrationPhase.Interrupted, phase, "Point the target and let it catch up first.");
            await MigrationChecks.CheckRoomAsync(_target, to, cancellationToken).ConfigureAwait(false);
            var start = Stopwatch.GetTimestamp();
            to = await new Switchover(_source, _target, _options.MaxPause).RunAsync(from, cancellationToken).ConfigureAwait(false);
            pause = Stopwatch.GetElapsedTime(start);
        }

        var isSaved = await _source.SaveRoleAsync(from).ConfigureAwait(false);
        await _settings.RestoreAsync().ConfigureAwait(false);
        await _target.SaveRoleAsync(to).ConfigureAwait(false);
        _logger.MigrationReached(_source.Options.Name, _target.Options.Name, MigrationPhase.Switched);
        return new SwitchResult(from.Endpoint, to.Endpoint, pause, isSaved);
    }

    /// <summary>Ends a migration before its switch. The source takes the writes, and a target that follows it is retired.</summary>
    public async Task CancelAsync(CancellationToken cancellationToken = default)
    {
        var phase = await ReadPhaseAsync(cancellationToken).ConfigureAwait(false);
        Require(phase != MigrationPhase.Switched, phase, "The target may have newer data: migrate back instead.");
        if (phase == MigrationPhase.Interrupted)
        {
            // A promotion that is still on its way must not come after the source takes writes again.
            await _target.SetMasterAsync(ServerState.Nowhere, cancellationToken).ConfigureAwait(false);
            await _source.SetMasterAsync(master: null, CancellationToken.None).ConfigureAwait(false);
        }
        else if (IsPointed(phase))
        {
            await _target.SetMasterAsync(ServerState.Nowhere, cancellationToken).ConfigureAwait(false);
        }

        await _settings.RestoreAsync().ConfigureAwait(false);
    }

    /// <summary>Closes the connections. The servers stay in their phase.</summary>
    public async ValueTask DisposeAsync()
    {
        await _source.DisposeAsync().ConfigureAwait(false);
        await _target.DisposeAsync().ConfigureAwait(false);
    }

    private static bool IsPointed(MigrationPhase phase) =>
        phase is MigrationPhase.Connecting or MigrationPhase.Copying or MigrationPhase.Following;

    private async Task<(ServerState From, ServerState To, MigrationPhase Phase)> LookAsync(CancellationToken cancellationToken)
    {
        var from = await _source.HeadAsync(cancellationToken).ConfigureAwait(false);
        var to = await _target.HeadAsync(cancellationToken).ConfigureAwait(false);
        var follows = _source.Options.Endpoints.Any(server => _options.AddressForTarget(server) == to.Followed);
        var phase = to.IsRetired ? MigrationPhase.TargetRetired
            : to.IsWritable && from.IsRetired ? MigrationPhase.Switched
            : !follows ? MigrationPhase.Apart
            : from.IsRetired ? MigrationPhase.Interrupted
            : to.IsCopying ? MigrationPhase.Copying
            : to.IsLinkUp ? MigrationPhase.Following
            : MigrationPhase.Connecting;
        return (from, to, phase);
    }

    private async Task LinkAsync(ServerState from, ServerState to, CancellationToken cancellationToken)
    {
        await _settings.ApplyAsync(to, cancellationToken).ConfigureAwait(false);
        var address = _options.AddressForTarget(from.Endpoint);
        if (to.Followed != address || to.HasStopped)
        {
            await _target.SetMasterAsync(address, cancellationToken).ConfigureAwait(false);
        }
    }

    private string DescribeMissingLink(ServerState to) =>
        $"{to.Endpoint} had no link to {to.Followed} for {_options.LinkTimeout.TotalSeconds:0.#} s (LinkTimeout): "
        + $"{to.LinkError ?? "its log has the cause"}. "
        + "Check that it reaches this address, trusts the certificate, and that the user may run PSYNC and REPLCONF.";

    private void Require(bool condition, MigrationPhase phase, string advice)
    {
        if (!condition)
        {
            throw new RedisAdministrationException(
                $"The migration from {_source.Options.Name} to {_target.Options.Name} is in the phase {phase}. {advice}");
        }
    }
}
