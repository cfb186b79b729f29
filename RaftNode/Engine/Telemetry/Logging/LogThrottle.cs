namespace RaftNode.Telemetry.Logging;

/// <summary>Rate-limits repeated messages so that they don't flood the log.</summary>
internal sealed class LogThrottle
{
    /// <summary>The minimum interval between two identical messages.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(10);

    /// <summary>The maximum number of distinct messages per interval. Additional messages are suppressed.</summary>
    private const int MaxLines = 256;

    private readonly Dictionary<string, TimeSpan> _saidAt = [];

    public bool Admits(string line, TimeSpan now)
    {
        if (_saidAt.TryGetValue(line, out var saidAt) && now - saidAt < Silence)
        {
            return false;
        }

        if (_saidAt.Count >= MaxLines)
        {
            _saidAt.Keys.Where(key => now - _saidAt[key] >= Silence).ToList().ForEach(key => _saidAt.Remove(key));
        }

        if (_saidAt.Count >= MaxLines && !_saidAt.ContainsKey(line))
        {
            return false;
        }

        _saidAt[line] = now;
        return true;
    }
}
