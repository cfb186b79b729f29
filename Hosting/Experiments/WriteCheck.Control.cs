using static RedisTopologies.Hosting.Experiments.CheckLimits;

namespace RedisTopologies.Hosting.Experiments;

/// <summary><content>Contains the steps that make sure that the result of a check is caused by its fault.</content></summary>
internal sealed partial class WriteCheck<T>
{
    private const string WithoutFault = "in the control run";

    /// <summary>
    /// The number of acknowledged writes allowed for each change on the primaries. A higher ratio means that the writes go elsewhere, and
    /// that the changes come from background activity.
    /// </summary>
    private const int MaxWritesPerChange = 4;

    private readonly List<string> _warnings = [];

    /// <summary>Gets a value indicating whether a test or another check has injected a fault, which invalidates a control run.</summary>
    private bool HasOtherFault => topology.HasFault;

    private static FaultCheckException CreateControlFailure(string summary, IEnumerable<string> findings, string advice) =>
        new(string.Join('\n', [$"The control run failed: {summary}", .. findings, advice])) { Reason = FaultCheckFailure.ControlFailed };

    /// <summary>Warms up, verifies that the writes so far can be read back from the topology, and selects the target.</summary>
    private async Task<FaultTarget> RunControlAsync(CheckWriter writer, T before, CancellationToken cancellationToken)
    {
        var hadOtherFault = HasOtherFault;
        var (warmUp, report, after) = (default(WarmUp)!, default(WriteReport)!, before);
        if (options.AllowCachedReads)
        {
            await WriteAndReadAsync().ConfigureAwait(false);
        }
        else
        {
            // Observe until the read-back has settled, because the app may store the writes in the background.
            var commands = await topology.Activity.ObserveAsync(WriteAndReadAsync, cancellationToken).ConfigureAwait(false);
            if (!await _reader.IdentifyKeysAsync(commands, WithoutFault, cancellationToken).ConfigureAwait(false))
            {
                _warnings.Add(
                    "The check couldn't identify the keys that hold the data, because MONITOR was unavailable or every read also wrote. "
                    + "If the app reads other keys for every request, such as a session, a cache could hide lost writes.");
            }

            await VerifyReadsAsync().ConfigureAwait(false);
        }

        // Data that was read from the topology was also written to it, even if the app combined many writes into one.
        var target = await SelectTargetAsync(warmUp, allowsBatches: !options.AllowCachedReads, cancellationToken).ConfigureAwait(false);
        if (data.Compare(report, before, after).Violations is not { Count: > 0 } violations)
        {
            _recorder.Add("Control run passed");
        }
        else if (hadOtherFault || HasOtherFault)
        {
            _warnings.Add("The control run found errors while another fault was active, so the app itself may have caused them.");
        }
        else
        {
            throw CreateControlFailure(
                "the app's data was wrong before any fault was injected.",
                violations,
                "Look for a race, an ignored error or a cached response in the app. If it takes more than "
                + $"{Format(options.DrainTimeout)} to store a write, increase {nameof(options.DrainTimeout)}.");
        }

        return target;

        async Task WriteAndReadAsync()
        {
            await WriteWhileAsync(writer, async token => warmUp = await WarmUpAsync(token).ConfigureAwait(false), cancellationToken)
                .ConfigureAwait(false);
            await writer.DrainAsync(cancellationToken).ConfigureAwait(false);
            report = _recorder.GetSnapshot(includeUnfinished: true);

            // Most caches can be detected without knowing the keys, which avoids waiting for writes that a stale cache hides.
            await VerifyReadsAsync().ConfigureAwait(false);
            after = await ReadBackAsync(report, before, WithoutFault, cancellationToken).ConfigureAwait(false);
        }

        async Task VerifyReadsAsync()
        {
            if (!await ReadsReachTopologyAsync(WithoutFault, cancellationToken).ConfigureAwait(false))
            {
                var changes = await topology.Activity.CountWritesAsync(warmUp.Activity, cancellationToken).ConfigureAwait(false);
                throw CreateCachedReadsFailure(WithoutFault, hasWrites: changes.Values.Sum() > 0);
            }
        }
    }

    /// <summary>
    /// Runs a second control with concurrent writes. A fault that slows writes down makes them overlap, which can expose a race that the
    /// first control, with one write at a time, didn't.
    /// </summary>
    /// <param name="firstId">An ID that hasn't been used yet.</param>
    /// <param name="before">The data that was read back after the fault.</param>
    /// <param name="cancellationToken">A token to cancel the control run.</param>
    private async Task RunOverlapControlAsync(int firstId, T before, CancellationToken cancellationToken)
    {
        var hadOtherFault = HasOtherFault;
        var recorder = new CheckRecorder(topology.Name, fault, options, _time);
        await new CheckWriter(write, firstId, recorder, options, _time).WriteConcurrentlyAsync(cancellationToken).ConfigureAwait(false);
        var report = recorder.GetSnapshot(includeUnfinished: true);
        var after = await ReadBackAsync(report, before, WithoutFault, cancellationToken).ConfigureAwait(false);

        // Only a loss counts, because extra data can be a late write from the time of the fault.
        if (data.Compare(report, before, after) is { IsMissingWrites: true } result && !hadOtherFault && !HasOtherFault)
        {
            throw CreateControlFailure(
                "the app loses concurrent writes without any fault.",
                result.Violations,
                $"Writes were also lost during the fault '{fault}', which made them overlap. Fix the race in the app. If the app never "
                + $"receives concurrent writes, increase {nameof(options.WriteTimeout)} so that the check sends one at a time.");
        }
    }

    /// <summary>Waits until writes succeed, and then lets the writer run for the warm-up time.</summary>
    private async Task<WarmUp> WarmUpAsync(CancellationToken cancellationToken)
    {
        await WaitForAcknowledgmentAsync(TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
        var shards = await topology.PollShardsAsync(cancellationToken).ConfigureAwait(false);
        var activity = await topology.Activity.SampleAsync(shards.Select(shard => shard.Primary), cancellationToken).ConfigureAwait(false);
        var start = _recorder.Now;
        await Task.Delay(options.WarmUp, _time, cancellationToken).ConfigureAwait(false);
        await WaitForAcknowledgmentAsync(start, cancellationToken).ConfigureAwait(false);
        return new(shards, activity, _recorder.CountAcknowledged(start));
    }

    /// <summary>Selects the target by observing which primary has received the writes of the warm-up.</summary>
    private async Task<FaultTarget> SelectTargetAsync(WarmUp warmUp, bool allowsBatches, CancellationToken cancellationToken)
    {
        var changes = await topology.Activity.CountWritesAsync(warmUp.Activity, cancellationToken).ConfigureAwait(false);
        var target = FaultTargeting.Select(fault.Definition, warmUp.Shards, changes) ?? throw CreateUnhealthyFailure("during the warm-up");
        var reachedTopology = changes.Values.Sum() * MaxWritesPerChange >= (allowsBatches ? 1 : warmUp.Acknowledged);
        return reachedTopology && changes.GetValueOrDefault(target.Shard.Primary) > 0
            ? target
            : throw new FaultCheckException(
                $"The fault '{fault.Definition.Describe(target.Node)}' would meet no traffic, because the acknowledged writes "
                + (reachedTopology
                    ? $"went to {changes.MaxBy(node => node.Value).Key} and not to {target.Shard.Primary}. Target a key that they use."
                    : $"didn't change any data in {topology.Name}. Make sure that the code under test writes to this topology. If it "
                        + $"stores writes in the background, increase {nameof(options.DrainTimeout)}."));
    }

    /// <summary>Returns false if the reads are known not to reach the topology. Adds a warning if that can't be determined.</summary>
    private async Task<bool> ReadsReachTopologyAsync(string when, CancellationToken cancellationToken)
    {
        if (options.AllowCachedReads)
        {
            return true;
        }

        var source = await _reader.FindSourceAsync(when, cancellationToken).ConfigureAwait(false);
        if (source == ReadSource.Unknown && _reservation is not null)
        {
            _warnings.Add(
                $"The check couldn't confirm that the read-back reached {topology.Name}, because other clients were reading, or a node "
                + "didn't reply or denied CLIENT KILL. A cache in the app could hide lost writes.");
        }

        return source != ReadSource.Elsewhere;
    }

    private FaultCheckException CreateCachedReadsFailure(string when, bool hasWrites) => new(
        $"The read-back didn't reach {topology.Name} {when}, so it can't show what Redis has stored. The app answered without reading "
        + "the written keys, which indicates an in-process cache or output caching. Bypass the cache, or read from Redis directly. To "
        + $"check the app's own view of the data instead, set {nameof(options.AllowCachedReads)}."
        + (hasWrites ? null : $" The writes also didn't change any data in {topology.Name}. Make sure that the app uses this topology."))
    {
        Reason = FaultCheckFailure.CachedReads,
    };

    /// <summary>Describes the warm-up of a check.</summary>
    /// <param name="Shards">The shards at its start.</param>
    /// <param name="Activity">The counters of the primaries at its start.</param>
    /// <param name="Acknowledged">The number of writes that were acknowledged since then.</param>
    private sealed record WarmUp(IReadOnlyList<Shard> Shards, IReadOnlyDictionary<string, NodeActivity> Activity, int Acknowledged);
}
