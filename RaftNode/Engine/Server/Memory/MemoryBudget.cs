using RaftNode.Persistence.Snapshots;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Memory;

/// <summary>Derives the limits of data and buffers from <c>maxmemory</c> and the memory of the container or machine.</summary>
/// <param name="settings">Provides <c>maxmemory</c>.</param>
/// <param name="systemBytes">The memory limit of the container or machine, or null if the server shares its process.</param>
internal sealed class MemoryBudget(ServerSettings settings, long? systemBytes)
{
    /// <summary>The minimum buffer limit for one client.</summary>
    public const long MinClientBytes = 32L << 10;

    /// <summary>The memory of the runtime, the code and the buffers of fixed size.</summary>
    private const long RuntimeBytes = 64L << 20;

    /// <summary>The lowest data limit that a small container gets.</summary>
    private const long MinDataBytes = 16L << 20;

    private const long MinBufferBytes = 1L << 20;
    private const long MaxPipelineBytes = 256L << 20;

    /// <summary>The most data that leaves room for the runtime and for buffers, which get a fifth of the system's memory.</summary>
    public long SafeBytes { get; } =
        systemBytes is { } system ? Math.Max(MinDataBytes, system - (system / 5) - RuntimeBytes) : long.MaxValue;

    /// <summary>The used memory above which keys are evicted or writes are rejected.</summary>
    public long DataBytes => Math.Min(ConfiguredBytes, Math.Max(MinDataBytes, Fragmentation?.Limit ?? long.MaxValue));

    /// <summary>The guard against fragmentation, or null if the server shares its process.</summary>
    public FragmentationReserve? Fragmentation { get; } = systemBytes is { } system ? new FragmentationReserve(system) : null;

    /// <summary>The unit for sizing large buffers: the log cache, uncommitted writes, recorded replies and client buffers.</summary>
    public long BufferBytes => Math.Max(MinBufferBytes, ConfiguredBytes / 32);

    /// <summary>The size of one client's unsent replies at which the server stops receiving from it.</summary>
    public long PipelineBytes => Math.Min(MaxPipelineBytes, 4 * BufferBytes);

    /// <summary>The number of clients that may buffer up to <see cref="PipelineBytes"/> at the same time.</summary>
    public long LargePipelines => 4 * BufferBytes / PipelineBytes;

    /// <summary>The memory of the table of keys that clients cache.</summary>
    public long TrackingBytes => 4 * BufferBytes;

    private long ConfiguredBytes => settings.MaxMemory > 0 ? Math.Min(settings.MaxMemory, SafeBytes) : SafeBytes;

    /// <summary>Returns the memory limit of the container, or else the machine's physical memory.</summary>
    public static long ReadSystemBytes()
    {
        // The runtime finds the limit on every platform, but only exposes the percentage of it at which it collects more eagerly.
        const long DefaultPercent = 90;
        var percent = GC.GetConfigurationVariables().GetValueOrDefault("GCHighMemPercent") is long set and > 0 ? set : DefaultPercent;
        return GC.GetGCMemoryInfo().HighMemoryLoadThresholdBytes * 100 / percent;
    }

    /// <summary>Returns whether writes must wait, because a running snapshot holds too much memory for old values.</summary>
    public bool IsExceededBy(SnapshotTaker snapshots) => snapshots.IsRunning
        && (snapshots.IsOverloaded(BufferBytes) || (snapshots.KeptBytes > 0 && Fragmentation is { IsNearLimit: true }));

    /// <summary>Returns one client's share of <see cref="BufferBytes"/>, for unsent replies or for waiting requests.</summary>
    /// <remarks>A client has two buffers, and each grows by doubling.</remarks>
    public long ClientBytes(int clients) => Math.Max(MinClientBytes, BufferBytes / 2 / Math.Max(1, clients));
}
