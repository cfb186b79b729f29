namespace RaftNode.Telemetry.Metrics;

/// <summary>
/// Holds the counters reported by INFO stats, accumulated since startup or the last CONFIG RESETSTAT. Only the event loop thread updates
/// them.
/// </summary>
internal sealed class ServerStatistics
{
    public long Connections { get; set; }

    /// <summary>Gets or sets the number of connections rejected because of the <c>maxclients</c> limit or protected mode.</summary>
    public long RejectedConnections { get; set; }

    public long Commands { get; set; }

    public long InputBytes { get; set; }

    public long OutputBytes { get; set; }

    /// <summary>Gets or sets the number of bytes sent to replicas. These bytes are also included in <see cref="OutputBytes"/>.</summary>
    public long ReplicaOutputBytes { get; set; }

    public long FullSyncs { get; set; }

    public long PartialSyncs { get; set; }

    /// <summary>
    /// Gets or sets the number of partial resynchronization requests that were rejected and required a full resynchronization.
    /// </summary>
    public long RejectedPartialSyncs { get; set; }

    public long ExpiredKeys { get; set; }

    /// <summary>Gets or sets the number of keys evicted because of the <c>maxmemory</c> limit.</summary>
    public long EvictedKeys { get; set; }

    /// <summary>
    /// Gets the time when memory usage exceeded the limit, in Unix milliseconds, or null if usage is currently within the limit.
    /// </summary>
    public long? MemoryExceededSince { get; private set; }

    /// <summary>Gets the total time spent above the memory limit, excluding the current period, in milliseconds.</summary>
    public long MemoryExceededMilliseconds { get; private set; }

    /// <summary>Gets or sets the total time spent in active expiration cycles.</summary>
    public TimeSpan ExpiryTime { get; set; }

    /// <summary>Gets or sets the number of active expiration cycles that stopped early because they reached their time limit.</summary>
    public long ExpiryTimeCapReached { get; set; }

    /// <summary>Gets or sets the number of reads from client connections.</summary>
    public long Reads { get; set; }

    /// <summary>Gets or sets the number of writes to client connections.</summary>
    public long Writes { get; set; }

    public long QueryBufferDisconnections { get; set; }

    public long OutputBufferDisconnections { get; set; }

    /// <summary>Records whether memory usage currently exceeds the limit.</summary>
    public void RecordMemoryState(bool isExceeded, long now)
    {
        if (isExceeded)
        {
            MemoryExceededSince ??= now;
        }
        else if (MemoryExceededSince is { } since)
        {
            MemoryExceededMilliseconds += now - since;
            MemoryExceededSince = null;
        }
    }

    public void Reset()
    {
        EvictedKeys = MemoryExceededMilliseconds = 0;
        MemoryExceededSince = null;
        Connections = RejectedConnections = Commands = InputBytes = OutputBytes = ExpiredKeys = 0;
        ReplicaOutputBytes = FullSyncs = PartialSyncs = RejectedPartialSyncs = 0;
        Reads = Writes = ExpiryTimeCapReached = 0;
        ExpiryTime = TimeSpan.Zero;
        QueryBufferDisconnections = OutputBufferDisconnections = 0;
    }
}
