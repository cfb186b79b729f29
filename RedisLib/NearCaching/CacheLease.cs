namespace RedisLib.NearCaching;

/// <summary>Tracks how long the entries cached from one server connection remain valid. The caller supplies the current time.</summary>
/// <param name="server">An object that identifies the server when a table holds entries from several servers.</param>
internal sealed class CacheLease(object? server = null)
{
    private long _endTicks = long.MinValue;

    public object? Server { get; } = server;

    /// <summary>Gets or sets a value indicating whether the lease's connection was lost. Access is protected by the table's lock.</summary>
    public bool IsClosed { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether the app has read from the cache since the last renewal check. Idle leases aren't renewed.
    /// </summary>
    public bool WasUsed { get; set; }

    public bool IsValidAt(TimeSpan now) => now.Ticks < Volatile.Read(ref _endTicks);

    /// <summary>
    /// Extends the lease. The duration is measured from when the request was sent, because the reply may have been delayed. Calls must not
    /// overlap.
    /// </summary>
    public void Extend(TimeSpan requestedAt, TimeSpan length)
    {
        if (length > TimeSpan.Zero)
        {
            Volatile.Write(ref _endTicks, Math.Max(_endTicks, (requestedAt + length).Ticks));
        }
    }
}
