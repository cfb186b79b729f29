using RaftNode.Server.Configuration;

namespace RaftNode.Server.Metering;

/// <summary>Derives the limits of data and buffers from <c>maxmemory</c> and the memory of the container or machine.</summary>
/// <param name="settings">Provides <c>maxmemory</c>.</param>
/// <param name="systemBytes">The memory limit of the container or machine, or null if the server shares its process.</param>
internal sealed class MemoryBudget(ServerSettings settings, long? systemBytes)
{
    /// <summary>The memory of the runtime, the code and the buffers of fixed size.</summary>
    private const long RuntimeBytes = 64L << 20;

    /// <summary>The lowest data limit that a small container gets.</summary>
    private const long MinDataBytes = 16L << 20;

    private const long MinBufferBytes = 1L << 20;
    private const long MinClientBytes = 32L << 10;

    /// <summary>The most data that leaves room for the runtime and for buffers, which get a fifth of the system's memory.</summary>
    public long SafeBytes { get; } =
        systemBytes is { } system ? Math.Max(MinDataBytes, system - (system / 5) - RuntimeBytes) : long.MaxValue;

    /// <summary>The used memory above which keys are evicted or writes are rejected.</summary>
    public long DataBytes => settings.MaxMemory > 0 ? Math.Min(settings.MaxMemory, SafeBytes) : SafeBytes;

    /// <summary>The unit in which large buffers are sized: the log cache, uncommitted writes, recorded replies and client buffers.</summary>
    public long BufferBytes => Math.Max(MinBufferBytes, DataBytes / 32);

    /// <summary>Returns the memory limit of the container, or else the machine's physical memory.</summary>
    public static long ReadSystemBytes()
    {
        // The runtime finds the limit on every platform, but only exposes the percentage of it at which it collects more eagerly.
        const long DefaultPercent = 90;
        var percent = GC.GetConfigurationVariables().GetValueOrDefault("GCHighMemPercent") is long set and > 0 ? set : DefaultPercent;
        return GC.GetGCMemoryInfo().HighMemoryLoadThresholdBytes * 100 / percent;
    }

    /// <summary>Returns one client's share of <see cref="BufferBytes"/>, for unsent replies or for waiting requests.</summary>
    /// <remarks>A client has two buffers, and each grows by doubling.</remarks>
    public long ClientBytes(int clients) => Math.Max(MinClientBytes, BufferBytes / 2 / Math.Max(1, clients));

    /// <summary>Whether a client has more than its share. Small amounts, which are the usual case, take one comparison.</summary>
    public bool IsOverClientShare(long bytes, int clients) => bytes > MinClientBytes && bytes > ClientBytes(clients);
}
