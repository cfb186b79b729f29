namespace RedisLib.Routing;

/// <summary>Distinguishes a failover, which calls wait for, from an outage, in which waiting calls would only pile up.</summary>
internal sealed class MasterAbsence(RedisOptions options)
{
    /// <summary>
    /// The time in which looks follow each other without a pause. An election takes 0.3 s, so a pause would add a good part.
    /// </summary>
    private static readonly TimeSpan EagerTime = TimeSpan.FromSeconds(1);

    private long? _since;
    private volatile bool _isOutage;

    /// <summary>Whether a master has been missing for longer than a call waits, or for a reason that waiting does not mend.</summary>
    public bool IsOutage => _isOutage;

    /// <summary>Notes a look that found a master missing.</summary>
    /// <param name="isRefused">Whether all nodes refuse this client.</param>
    /// <returns>The pause until the next look.</returns>
    public TimeSpan Note(bool isRefused)
    {
        _since ??= options.TimeProvider.GetTimestamp();
        var duration = options.TimeProvider.GetElapsedTime(_since.Value);
        _isOutage = isRefused || duration >= options.OperationTimeout;
        return duration < EagerTime ? TimeSpan.Zero : RefreshIntervals.Unsettled;
    }

    /// <summary>Notes a look that found all masters.</summary>
    public void End()
    {
        _since = null;
        _isOutage = false;
    }
}
