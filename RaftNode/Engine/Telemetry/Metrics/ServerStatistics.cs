namespace RaftNode.Telemetry.Metrics;

/// <summary>The counts of INFO stats since the start or CONFIG RESETSTAT. Only the thread that executes commands writes them.</summary>
internal sealed class ServerStatistics
{
    public long Connections { get; set; }

    /// <summary>The connections refused because of <c>maxclients</c>.</summary>
    public long RejectedConnections { get; set; }

    public long Commands { get; set; }

    public long InputBytes { get; set; }

    public long OutputBytes { get; set; }

    /// <summary>The part of <see cref="OutputBytes"/> that went to replicas.</summary>
    public long ReplicaOutputBytes { get; set; }

    public long FullSyncs { get; set; }

    public long PartialSyncs { get; set; }

    /// <summary>The replicas that asked to continue, and needed a snapshot.</summary>
    public long RefusedPartialSyncs { get; set; }

    public long ExpiredKeys { get; set; }

    /// <summary>Keys that made room for others.</summary>
    public long EvictedKeys { get; set; }

    /// <summary>The time since which used memory is above the limit, in milliseconds of Unix time; null while it is not.</summary>
    public long? MemoryExceededSince { get; private set; }

    /// <summary>The earlier time spent above the memory limit, in milliseconds.</summary>
    public long MemoryExceededMilliseconds { get; private set; }

    /// <summary>The time that the search for expired keys has taken.</summary>
    public TimeSpan ExpiryTime { get; set; }

    /// <summary>The number of times that the search for expired keys ended with its time, though there was more to find.</summary>
    public long ExpiryCuts { get; set; }

    /// <summary>The number of times that something was received from a client.</summary>
    public long Reads { get; set; }

    /// <summary>The number of times that something was sent to a client.</summary>
    public long Writes { get; set; }

    public long QueryBufferDisconnections { get; set; }

    public long OutputBufferDisconnections { get; set; }

    /// <summary>Notes whether used memory exceeds the limit.</summary>
    public void NoteMemory(bool isExceeded, long now)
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
        ReplicaOutputBytes = FullSyncs = PartialSyncs = RefusedPartialSyncs = 0;
        Reads = Writes = ExpiryCuts = 0;
        ExpiryTime = TimeSpan.Zero;
        QueryBufferDisconnections = OutputBufferDisconnections = 0;
    }
}
