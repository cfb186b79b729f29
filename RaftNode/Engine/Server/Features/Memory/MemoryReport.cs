namespace RaftNode.Server.Features.Memory;

/// <summary>Represents the memory usage at a point in time, as reported by INFO memory, MEMORY STATS and MEMORY DOCTOR.</summary>
internal sealed record MemoryReport
{
    public required long UsedBytes { get; init; }

    public required long PeakBytes { get; init; }

    public required long StartupBytes { get; init; }

    /// <summary>Gets the <c>maxmemory</c> limit in bytes, or 0 if there is no limit.</summary>
    public required long LimitBytes { get; init; }

    /// <summary>Gets the resident set size (RSS) of the process, in bytes.</summary>
    public required long ResidentBytes { get; init; }

    /// <summary>Gets the memory used by client input buffers, output buffers and queued transactions, in bytes.</summary>
    public required long ClientBytes { get; init; }

    public required int Clients { get; init; }

    /// <summary>Gets the number of bytes waiting to be written to the append-only file.</summary>
    public required long LogBytes { get; init; }

    /// <summary>Gets the non-empty databases, each with the size in bytes of its key index and its expiration index.</summary>
    public required IReadOnlyList<(int Number, long KeysBytes, long ExpiringBytes)> Databases { get; init; }

    public required long Keys { get; init; }

    /// <summary>Gets the memory used for everything other than keys and values, in bytes.</summary>
    public long OverheadBytes =>
        Math.Min(UsedBytes, StartupBytes + ClientBytes + LogBytes + Databases.Sum(database => database.KeysBytes + database.ExpiringBytes));

    public long DatasetBytes => UsedBytes - OverheadBytes;

    private long SinceStartupBytes => Math.Max(1, UsedBytes - StartupBytes);

    public double DatasetPercentage => Math.Min(100, DatasetBytes * 100.0 / SinceStartupBytes);

    public double PeakPercentage => UsedBytes * 100.0 / PeakBytes;

    public long BytesPerKey => Keys == 0 ? 0 : SinceStartupBytes / Keys;

    /// <summary>Gets the ratio of resident memory to used memory.</summary>
    public double FragmentationRatio => (double)ResidentBytes / Math.Max(1, UsedBytes);

    public long FragmentationBytes => ResidentBytes - UsedBytes;

    public static MemoryReport Create(ServerContext server)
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
