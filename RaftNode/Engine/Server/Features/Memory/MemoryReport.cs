namespace RaftNode.Server.Features.Memory;

/// <summary>The use of memory at one moment, as INFO memory, MEMORY STATS and MEMORY DOCTOR report it.</summary>
internal sealed record MemoryReport
{
    public required long UsedBytes { get; init; }

    public required long PeakBytes { get; init; }

    public required long StartupBytes { get; init; }

    /// <summary>The limit of the memory in use (<c>maxmemory</c>); 0 for none.</summary>
    public required long LimitBytes { get; init; }

    /// <summary>The part of the machine's memory that the process has.</summary>
    public required long ResidentBytes { get; init; }

    /// <summary>The memory in which the requests and replies of clients wait.</summary>
    public required long ClientBytes { get; init; }

    public required int Clients { get; init; }

    /// <summary>The number of bytes that wait to be written to the append-only log.</summary>
    public required long LogBytes { get; init; }

    /// <summary>The databases that have keys, each with what its index takes, and the one of its keys that expire.</summary>
    public required IReadOnlyList<(int Number, long KeysBytes, long ExpiringBytes)> Databases { get; init; }

    public required long Keys { get; init; }

    /// <summary>All that is not keys and values.</summary>
    public long OverheadBytes =>
        Math.Min(UsedBytes, StartupBytes + ClientBytes + LogBytes + Databases.Sum(database => database.KeysBytes + database.ExpiringBytes));

    public long DatasetBytes => UsedBytes - OverheadBytes;

    private long SinceStartupBytes => Math.Max(1, UsedBytes - StartupBytes);

    public double DatasetPercentage => Math.Min(100, DatasetBytes * 100.0 / SinceStartupBytes);

    public double PeakPercentage => UsedBytes * 100.0 / PeakBytes;

    public long BytesPerKey => Keys == 0 ? 0 : SinceStartupBytes / Keys;

    /// <summary>The ratio of the memory that the process has to the memory in use.</summary>
    public double FragmentationRatio => (double)ResidentBytes / Math.Max(1, UsedBytes);

    public long FragmentationBytes => ResidentBytes - UsedBytes;

    public static MemoryReport Of(ServerContext server)
    {
        var (memory, sessions, databases) = (server.Memory, server.Sessions, server.Databases);
        var used = memory.Bytes;
        return new MemoryReport
        {
            UsedBytes = used,
            PeakBytes = Math.Max(used, memory.PeakBytes),
            StartupBytes = memory.StartupBytes,
            LimitBytes = server.Settings.MaxMemory,
            ResidentBytes = Environment.WorkingSet,
            ClientBytes = sessions.All.Sum(
                session => (long)session.Reader.BufferBytes + (session.Output?.BufferBytes ?? 0) + (session.Transaction?.Bytes ?? 0)),
            Clients = sessions.Count,
            LogBytes = server.Services.Storage.Log.PendingBytes,
            Databases =
            [
                .. from database in databases where database.Count > 0
                   select (database.Number, database.KeysIndexBytes, database.ExpiringIndexBytes),
            ],
            Keys = databases.Sum(database => (long)database.Count),
        };
    }
}
