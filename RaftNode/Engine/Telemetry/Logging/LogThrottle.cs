namespace RaftNode.Telemetry.Logging;

/// <summary>Keeps repeated lines from filling the log.</summary>
internal sealed class LogThrottle
{
    /// <summary>The time within which the same line is not logged again.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(10);

    /// <summary>The most different lines within that time. Further ones are left out.</summary>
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
