namespace RedisLib.NearCaching;

/// <summary>The time for which the entries from one connection to a server may be read. Pure: it is told the time.</summary>
/// <param name="server">The identity of the server, where a table has entries of several.</param>
internal sealed class CacheLease(object? server = null)
{
    private long _endTicks = long.MinValue;

    public object? Server { get; } = server;

    /// <summary>Whether its connection is lost. The table's lock guards it.</summary>
    public bool IsClosed { get; set; }

    /// <summary>Whether the application has read since the last look. Only a lease in use is renewed.</summary>
    public bool WasUsed { get; set; }

    public bool IsValidAt(TimeSpan now) => now.Ticks < Volatile.Read(ref _endTicks);

    /// <summary>Takes a grant, one at a time. It counts from the request, because the reply may have been on its way for long.</summary>
    public void Extend(TimeSpan askedAt, TimeSpan length)
    {
        if (length > TimeSpan.Zero)
        {
            Volatile.Write(ref _endTicks, Math.Max(_endTicks, (askedAt + length).Ticks));
        }
    }
}
