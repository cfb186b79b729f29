namespace RaftNode.Telemetry.Logging;

/// <summary>Rate-limits repeated messages so that they don't flood the log.</summary>
internal sealed class LogThrottle
{
    /// <summary>The minimum interval between two identical messages.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>The maximum number of distinct messages per interval. Additional messages are suppressed.</summary>
    private const int MaxLines = 256;

    private readonly Dictionary<string, TimeSpan> _loggedAt = [];

    public bool ShouldLog(string line, TimeSpan now)
    {
        if (_loggedAt.TryGetValue(line, out var loggedAt) && now - loggedAt < Interval)
        {
            return false;
        }

        if (_loggedAt.Count >= MaxLines)
        {
            _loggedAt.Keys.Where(key => now - _loggedAt[key] >= Interval).ToList().ForEach(key => _loggedAt.Remove(key));
        }

        if (_loggedAt.Count >= MaxLines && !_loggedAt.ContainsKey(line))
        {
            return false;
        }

        _loggedAt[line] = now;
        return true;
    }
}
