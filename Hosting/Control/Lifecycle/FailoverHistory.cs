using System.Globalization;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Detects failovers by comparing successive observations of a topology.</summary>
internal sealed class FailoverHistory(TimeProvider time)
{
    private string? _masters;
    private long _seenAt;

    /// <summary>
    /// Gets a description of the last failover, such as <c>within 1.4 s at 14:03:22, previously master cache-1</c>, or null if there has
    /// been none.
    /// </summary>
    public string? Last { get; private set; }

    /// <summary>Forgets the masters, so that the next observation isn't reported as a failover.</summary>
    public void Reset() => _masters = null;

    /// <summary>Records an observation. Returns the previous masters if a failover has occurred; otherwise, null.</summary>
    /// <param name="masters">Text that lists the current masters.</param>
    /// <param name="areComplete">Whether the topology has all of its masters. This is false while a failover is in progress.</param>
    public string? Observe(string masters, bool areComplete)
    {
        if (!areComplete)
        {
            return null;
        }

        var before = _masters == masters ? null : _masters;
        if (before is not null)
        {
            // The failover happened between two observations, so only an upper bound on its duration is known.
            var limit = time.GetElapsedTime(_seenAt).TotalSeconds;
            Last = string.Create(
                CultureInfo.InvariantCulture, $"within {limit:0.0} s at {time.GetLocalNow():HH:mm:ss}, previously {before}");
        }

        _masters = masters;
        _seenAt = time.GetTimestamp();
        return before;
    }
}
