using System.Globalization;

namespace RedisTopologies.Hosting.Lifecycle;

/// <summary>Finds failovers in successive observations of a topology.</summary>
internal sealed class FailoverHistory(TimeProvider time)
{
    private string? _masters;
    private long _seenAt;

    /// <summary>The last failover, such as <c>within 1.4 s at 14:03:22, before: master cache-1</c>, or null.</summary>
    public string? Last { get; private set; }

    /// <summary>Takes the next observation. Returns the former masters when others have taken over, else null.</summary>
    /// <param name="masters">The masters by name.</param>
    /// <param name="areComplete">Whether none is missing, as one is while a failover is under way.</param>
    public string? Observe(string masters, bool areComplete)
    {
        if (!areComplete)
        {
            return null;
        }

        var before = _masters == masters ? null : _masters;
        if (before is not null)
        {
            // A failover between two observations has no exact duration.
            var limit = time.GetElapsedTime(_seenAt).TotalSeconds;
            Last = string.Create(CultureInfo.InvariantCulture, $"within {limit:0.0} s at {time.GetLocalNow():HH:mm:ss}, before: {before}");
        }

        _masters = masters;
        _seenAt = time.GetTimestamp();
        return before;
    }
}
