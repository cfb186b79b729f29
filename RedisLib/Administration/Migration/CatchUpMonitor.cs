using System.Diagnostics;
using Microsoft.Extensions.Logging;
using RedisLib.Connections;

namespace RedisLib.Administration.Migration;

/// <summary>
/// Tracks the migration target while it catches up with the source. Reports progress and throws if the target can't catch up.
/// </summary>
internal sealed class CatchUpMonitor(MigrationOptions options, ILogger logger)
{
    /// <summary>The maximum replication lag at which the target is considered caught up. This is half the default write pause.</summary>
    private static readonly TimeSpan MaxLag = TimeSpan.FromMilliseconds(200);

    /// <summary>The interval between progress reports while the phase doesn't change.</summary>
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);

    private readonly FullSyncCounter _syncs = new();
    private readonly Stopwatch _unlinked = new();
    private (ServerState Source, Deadline Due)? _mark;
    private (MigrationPhase Phase, Deadline Next)? _reported;

    /// <summary>Gets the polling interval, which is a fraction of <see cref="MaxLag"/>.</summary>
    public static TimeSpan PollInterval { get; } = TimeSpan.FromMilliseconds(40);

    /// <summary>Gets whether the target has no replication link to the source's current master or leader.</summary>
    public bool NeedsLink => _unlinked.IsRunning;

    /// <summary>Gets an error message if the limit on full resynchronizations has been exceeded, or null otherwise.</summary>
    public string? RepeatedFailure => _syncs.Count > options.MaxFullSyncs
        ? $"{options.MaxFullSyncs} full synchronizations failed (MaxFullSyncs): {_syncs.Cause}."
        : null;

    /// <summary>Processes the latest migration state and returns whether the target has caught up.</summary>
    /// <exception cref="RedisAdministrationException">The target can't catch up.</exception>
    public bool Observe(MigrationState state)
    {
        var to = state.To;
        state.RequireIntactData();
        state.Require(state.IsReplicating, "Configure the target to replicate from a writable source first.");

        // A target that stopped replicating to protect its data from a restarted master can still resume from a promoted replica.
        state.Require(!to.HasStopped || to.IsProtectingData, $"{to.Endpoint} has stopped replicating: {to.LinkError}");
        _syncs.Observe(state);
        Report(state);
        _mark = _mark is { Due.HasPassed: false } ? _mark : (state.From, new Deadline(TimeProvider.System, MaxLag));
        _unlinked.Stop();
        if (state.Phase == MigrationPhase.Following && to.HasAllOf(_mark.Value.Source))
        {
            return true;
        }

        if (state.Phase == MigrationPhase.Connecting || to.MasterEndpoint != state.SourceAddress)
        {
            _unlinked.Start();
            state.Require(
                _unlinked.Elapsed < options.LinkTimeout,
                $"{to.Endpoint} could not connect to {to.MasterEndpoint} for {options.LinkTimeout.TotalSeconds:0.#} s (LinkTimeout): "
                + (_syncs.Count > 1 || _syncs.Rejection is not null ? $"{_syncs.Cause}."
                    : $"{to.LinkError ?? "see its log for the cause"}. "
                    + "Check that the target can reach this address and trusts the certificate, "
                    + "and that the user can run PSYNC and REPLCONF."));
        }

        return false;
    }

    private void Report(MigrationState state)
    {
        var (from, to, phase) = (state.From, state.To, state.Phase);
        var progress = new MigrationProgress(phase)
        {
            ReceivedBytes = to.ReceivedBytes,
            SnapshotBytes = to.SnapshotBytes,
            LoadedPercent = to.LoadedPercent,
            LagBytes = phase == MigrationPhase.Following && to.IsCopyOf(from) ? Math.Max(0, from.Offset - to.CopyOffset) : null,
            SourceKeys = from.Keys,
            TargetKeys = to.Keys,
            FullSyncs = _syncs.Count,
        };
        if (phase != _reported?.Phase)
        {
            logger.MigrationReached(options.Source.Name, options.Target.Name, phase);
        }
        else if (_reported.Value.Next.HasPassed)
        {
            logger.MigrationProgressed(options.Source.Name, options.Target.Name, progress);
        }
        else
        {
            return;
        }

        _reported = (phase, new Deadline(TimeProvider.System, ReportInterval));
        options.Progress?.Report(progress);
    }
}
