using static RedisTopologies.Hosting.Experiments.CheckLimits;

namespace RedisTopologies.Hosting.Experiments;

/// <summary>Specifies where the reads of an app are served.</summary>
internal enum ReadSource
{
    /// <summary>The nodes served the reads.</summary>
    Redis,

    /// <summary>The nodes served fewer reads than the app answered.</summary>
    Elsewhere,

    /// <summary>The source can't be determined, for example because other clients were reading the same data.</summary>
    Unknown,
}

/// <summary>Reads the data of a check through the app, and determines whether those reads reach the topology.</summary>
internal sealed class CheckReader<T>(ExperimentTopology topology, CheckedData<T> data, TimeSpan drainTimeout)
{
    /// <summary>The number of bursts that must all reach the nodes. The reads of other clients rarely account for every one.</summary>
    private const int Bursts = 3;

    /// <summary>The number of reads in a burst. A cache answers this many faster than other clients usually send as many.</summary>
    private const int ReadsPerBurst = 8;

    private readonly TimeProvider _time = topology.Time;

    /// <summary>The keys that can hold the data, or null if they are unknown, in which case every read counts.</summary>
    private HashSet<string>? _keys;

    /// <summary>Gets a value indicating whether missing writes have appeared while the reader waited for them.</summary>
    public bool HasSeenLateWrites { get; private set; }

    /// <summary>
    /// Reads until two consecutive reads agree, so that a write that lands late or a replica that is catching up doesn't affect the result.
    /// While writes are missing, the data must stay the same for the drain timeout.
    /// </summary>
    /// <param name="isMissingWrites">Determines whether the data lacks acknowledged writes.</param>
    /// <param name="when">The phase of the check, for error messages.</param>
    /// <param name="cancellationToken">A token to cancel the reads.</param>
    public async Task<T> ReadSettledAsync(Func<T, bool> isMissingWrites, string when, CancellationToken cancellationToken)
    {
        var previous = await ReadAsync(when, cancellationToken).ConfigureAwait(false);
        var start = _time.GetTimestamp();
        for (var changed = start; ;)
        {
            await Task.Delay(ExperimentTopology.PollInterval, _time, cancellationToken).ConfigureAwait(false);
            var unchangedFor = _time.GetElapsedTime(changed);
            var current = await ReadAsync(when, cancellationToken).ConfigureAwait(false);
            if (data.AreEqual(previous, current))
            {
                if (unchangedFor >= drainTimeout || !isMissingWrites(current))
                {
                    return current;
                }
            }
            else if (_time.GetElapsedTime(start) < ClientTimeout + drainTimeout)
            {
                HasSeenLateWrites |= isMissingWrites(previous);
                (previous, changed) = (current, _time.GetTimestamp());
            }
            else
            {
                throw new FaultCheckException(
                    $"The data kept changing for {Format(ClientTimeout + drainTimeout)} between reads, {when}. Make sure that only the "
                    + $"check writes it. If the app is still storing queued writes, increase {nameof(WriteCheckOptions.DrainTimeout)}.");
            }
        }
    }

    /// <summary>
    /// Identifies the keys that can hold the data, so that reads of other keys no longer count. Returns false if they can't be told apart
    /// from the keys that the app uses for every request.
    /// </summary>
    /// <param name="writes">The commands that stored the data, or null if they couldn't be observed.</param>
    /// <param name="when">The phase of the check, for error messages.</param>
    /// <param name="cancellationToken">A token to cancel the reads.</param>
    public async Task<bool> IdentifyKeysAsync(IReadOnlyList<ObservedCommand>? writes, string when, CancellationToken cancellationToken)
    {
        var reads = new List<IReadOnlyList<ObservedCommand>>();
        while (writes is not null && reads.Count < Bursts
            && await topology.Activity.ObserveAsync(() => ReadAsync(when, cancellationToken), cancellationToken).ConfigureAwait(false)
                is { } commands)
        {
            reads.Add(commands);
        }

        (_keys, var isCertain) = reads.Count == Bursts ? DataKeys.Identify(writes!, reads) : (null, false);
        return isCertain;
    }

    /// <summary>Sends bursts of reads through the app, and compares their number with the reads that the nodes served meanwhile.</summary>
    /// <inheritdoc cref="ReadSettledAsync" path="/param"/>
    public async Task<ReadSource> FindSourceAsync(string when, CancellationToken cancellationToken)
    {
        var (shortest, isMeasured) = (TimeSpan.MaxValue, false);
        var sent = 0;
        for (var burst = 0; burst < Bursts; burst++)
        {
            var served = await CountReadsAsync(SendBurstAsync, cancellationToken).ConfigureAwait(false);
            if (served < sent)
            {
                return await FindCacheSourceAsync(when, cancellationToken).ConfigureAwait(false);
            }

            isMeasured |= served is not null;
        }

        // The bursts prove nothing if the nodes serve about as many reads without them.
        var background = await CountReadsAsync(() => Task.Delay(shortest, _time, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        return isMeasured && background * 2 < sent ? ReadSource.Redis : ReadSource.Unknown;

        async Task SendBurstAsync()
        {
            // Cut the burst short if the reads are slow.
            var start = _time.GetTimestamp();
            for (sent = 0; sent == 0 || (sent < ReadsPerBurst && _time.GetElapsedTime(start) < ExperimentTopology.PollInterval); sent++)
            {
                await ReadAsync(when, cancellationToken).ConfigureAwait(false);
            }

            shortest = TimeSpan.FromTicks(Math.Min(shortest.Ticks, _time.GetElapsedTime(start).Ticks));
        }
    }

    /// <summary>
    /// Determines whether the reads come from a cache that the nodes keep up to date. Unlike any other cache, it is emptied when its
    /// connection closes, so the next read reaches a node.
    /// </summary>
    private async Task<ReadSource> FindCacheSourceAsync(string when, CancellationToken cancellationToken)
    {
        bool? hasNearCache = false;
        var served = await CountReadsAsync(
            async () =>
            {
                hasNearCache = await topology.Activity.ResetNearCachesAsync(cancellationToken).ConfigureAwait(false);

                // Give the client time to notice that its connection has closed.
                for (var burst = 0; hasNearCache == true && burst < Bursts; burst++)
                {
                    await Task.Delay(ExperimentTopology.PollInterval, _time, cancellationToken).ConfigureAwait(false);
                    await ReadAsync(when, cancellationToken).ConfigureAwait(false);
                }
            },
            cancellationToken).ConfigureAwait(false);
        return (hasNearCache, served) switch
        {
            (false, _) or (true, 0) => ReadSource.Elsewhere,
            (true, > 0) => ReadSource.Redis,
            _ => ReadSource.Unknown,
        };
    }

    /// <summary>Returns the number of reads of the data that the nodes served during an operation, or null if it is unknown.</summary>
    private async Task<long?> CountReadsAsync(Func<Task> during, CancellationToken cancellationToken) => _keys is { } keys
        ? (await topology.Activity.ObserveAsync(during, cancellationToken).ConfigureAwait(false))?.Count(command => command.MayRead(keys))
        : await topology.Activity.CountReadsAsync(during, cancellationToken).ConfigureAwait(false);

    /// <summary>Reads the data once. Failed reads are retried, because the client may still be reconnecting.</summary>
    private async Task<T> ReadAsync(string when, CancellationToken cancellationToken)
    {
        Exception? lastFailure = null;
        for (var start = _time.GetTimestamp(); ClientTimeout - _time.GetElapsedTime(start) is { Ticks: > 0 } remaining;)
        {
            try
            {
                return await Task.Run(data.Read, cancellationToken).WaitAsync(remaining, _time, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
            {
                lastFailure = failure;
            }

            await Task.Delay(ExperimentTopology.PollInterval, _time, cancellationToken).ConfigureAwait(false);
        }

        throw new FaultCheckException(
            $"The data couldn't be read within {Format(ClientTimeout)}, {when}: {lastFailure?.Message}", lastFailure);
    }
}
