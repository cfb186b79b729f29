using System.Diagnostics;
using Microsoft.Extensions.Logging;
using RedisLib.Connections;

namespace RedisLib.Administration.Migration;

/// <summary>One wait for the target to catch up. It reports the progress, and fails when the target can't get there.</summary>
internal sealed class CatchUp(MigrationOptions options, ILogger logger)
{
    /// <summary>The lag up to which a target counts as caught up: half of the usual pause.</summary>
    private static readonly TimeSpan MaxLag = TimeSpan.FromMilliseconds(200);

    /// <summary>The interval between progress reports within one phase.</summary>
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);

    private readonly FullSyncCounter _syncs = new();
    private readonly Stopwatch _unlinked = new();
    private (ServerState Source, Deadline Due)? _mark;
    private (MigrationPhase Phase, Deadline Next)? _reported;

    /// <summary>The interval between polls. Several fit into <see cref="MaxLag"/>.</summary>
    public static TimeSpan PollInterval { get; } = TimeSpan.FromMilliseconds(40);

    /// <summary>Whether the target has no link to the source's current master or leader.</summary>
    public bool NeedsLink => _unlinked.IsRunning;

    /// <summary>The reason why the full synchronizations are given up, or null.</summary>
    public string? RepeatedFailure => _syncs.Count > options.MaxFullSyncs
        ? $"{options.MaxFullSyncs} full synchronizations failed (MaxFullSyncs): {_syncs.Cause}."
        : null;

    /// <summary>Takes the next state, and returns whether the target has caught up.</summary>
    /// <exception cref="RedisAdministrationException">The target can't catch up.</exception>
    public bool Observe(MigrationState state)
    {
        var to = state.To;
        state.RequireIntactData();
        state.Require(state.IsPointed, "Point the target at a source that takes writes first.");

        // A target that protects its data from a restarted master can follow the replica that has replaced that master.
        state.Require(!to.HasStopped || to.IsProtectingData, $"{to.Endpoint} has stopped following: {to.LinkError}");
        _syncs.Observe(state);
        Report(state);
        _mark = _mark is { Due.HasPassed: false } ? _mark : (state.From, new Deadline(TimeProvider.System, MaxLag));
        _unlinked.Stop();
        if (state.Phase == MigrationPhase.Following && to.HasAllOf(_mark.Value.Source))
        {
            return true;
        }

        if (state.Phase == MigrationPhase.Connecting || to.Followed != state.SourceAddress)
        {
            _unlinked.Start();
            state.Require(
                _unlinked.Elapsed < options.LinkTimeout,
                $"{to.Endpoint} had no link to {to.Followed} for {options.LinkTimeout.TotalSeconds:0.#} s (LinkTimeout): "
                + (_syncs.Count > 1 || _syncs.Rejection is not null ? $"{_syncs.Cause}." : $"{to.LinkError ?? "its log has the cause"}. "
                    + "Check that it reaches this address, trusts the certificate, and that the user may run PSYNC and REPLCONF."));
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
