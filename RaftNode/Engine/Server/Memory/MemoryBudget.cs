using RaftNode.Persistence.Snapshots;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Memory;

/// <summary>Calculates the memory limits for data and buffers from <c>maxmemory</c> and the memory of the container or machine.</summary>
/// <param name="settings">The settings that provide <c>maxmemory</c>.</param>
/// <param name="systemBytes">The memory limit of the container or machine, or null if the server shares its process.</param>
internal sealed class MemoryBudget(ServerSettings settings, long? systemBytes)
{
    /// <summary>The minimum buffer limit for one client, in bytes.</summary>
    public const long MinClientBytes = 32L << 10;

    /// <summary>The memory reserved for the .NET runtime, the code and fixed-size buffers, in bytes.</summary>
    private const long RuntimeBytes = 64L << 20;

    /// <summary>The minimum data limit in bytes, which applies even in a very small container.</summary>
    private const long MinDataBytes = 16L << 20;

    private const long MinBufferBytes = 1L << 20;
    private const long MaxPipelineBytes = 256L << 20;

    /// <summary>
    /// Gets the maximum data size that leaves enough memory for the runtime and for buffers. One fifth of system memory is reserved for
    /// buffers.
    /// </summary>
    public long SafeBytes { get; } =
        systemBytes is { } system ? Math.Max(MinDataBytes, system - (system / 5) - RuntimeBytes) : long.MaxValue;

    /// <summary>Gets the amount of used memory above which keys are evicted or writes are rejected.</summary>
    public long DataBytes => Math.Min(ConfiguredBytes, Math.Max(MinDataBytes, Fragmentation?.Limit ?? long.MaxValue));

    /// <summary>
    /// Gets the component that lowers the data limit when memory is fragmented, or null if the server shares its process.
    /// </summary>
    public FragmentationReserve? Fragmentation { get; } = systemBytes is { } system ? new FragmentationReserve(system) : null;

    /// <summary>
    /// Gets the base size for large buffers, such as the log cache, uncommitted writes, recorded replies and client buffers.
    /// </summary>
    public long BufferBytes => Math.Max(MinBufferBytes, ConfiguredBytes / 32);

    /// <summary>Gets the size of a client's unsent replies above which the server stops reading from that client.</summary>
    public long PipelineBytes => Math.Min(MaxPipelineBytes, 4 * BufferBytes);

    /// <summary>Gets the number of clients that can each buffer up to <see cref="PipelineBytes"/> at the same time.</summary>
    public long LargePipelines => 4 * BufferBytes / PipelineBytes;

    /// <summary>Gets the memory limit of the tracking table for client-side caching.</summary>
    public long TrackingBytes => 4 * BufferBytes;

    private long ConfiguredBytes => settings.MaxMemory > 0 ? Math.Min(settings.MaxMemory, SafeBytes) : SafeBytes;

    /// <summary>Returns the memory limit of the container, or the machine's physical memory if there is no limit.</summary>
    public static long ReadSystemBytes()
    {
        // The runtime detects the limit on every platform but exposes only the GC's high memory load threshold, which is a percentage of
        // the limit.
        const long DefaultPercent = 90;
        var percent = GC.GetConfigurationVariables().GetValueOrDefault("GCHighMemPercent") is long set and > 0 ? set : DefaultPercent;
        return GC.GetGCMemoryInfo().HighMemoryLoadThresholdBytes * 100 / percent;
    }

    /// <summary>Returns whether writes must wait because a running snapshot retains too much memory for old values.</summary>
    public bool IsExceededBy(SnapshotRunner snapshots) => snapshots.IsRunning
        && (snapshots.IsOverloaded(BufferBytes) || (snapshots.RetainedBytes > 0 && Fragmentation is { IsNearLimit: true }));

    /// <summary>
    /// Returns one client's share of <see cref="BufferBytes"/>, which applies to both unsent replies and unprocessed requests.
    /// </summary>
    /// <remarks>Each client has two buffers, and each buffer grows by doubling.</remarks>
    public long ClientBytes(int clients) => Math.Max(MinClientBytes, BufferBytes / 2 / Math.Max(1, clients));
}
