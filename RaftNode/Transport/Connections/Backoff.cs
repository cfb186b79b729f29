namespace RaftNode.Transport.Connections;

/// <summary>The time to wait before the next attempt: twice as long each time, until one succeeds.</summary>
internal sealed class Backoff(TimeSpan first, TimeSpan longest)
{
    private TimeSpan? _last;

    public TimeSpan Next()
    {
        _last = _last is not { } last ? first : last * 2 < longest ? last * 2 : longest;
        return _last.Value;
    }

    public void Reset() => _last = null;
}
