using System.Globalization;

namespace RaftNode.Server.Features.Memory;

/// <summary>Provides the Memory section of INFO.</summary>
/// <param name="server">The server whose memory usage is reported.</param>
/// <param name="policy">A function that returns the name of the current eviction policy.</param>
internal sealed class MemorySection(ServerContext server, Func<string> policy)
{
    /// <summary>
    /// The INFO fields for components that this server doesn't have, such as the cluster bus and a separate Lua heap. Monitoring tools
    /// expect these fields, so they are reported as 0.
    /// </summary>
    private static readonly (string Name, object Value)[] Absent =
    [
        ("used_memory_vm_eval", 0),
        ("used_memory_lua", 0),
        ("used_memory_lua_human", "0B"),
        ("used_memory_vm_functions", 0),
        ("used_memory_vm_total", 0),
        ("used_memory_vm_total_human", "0B"),
        ("used_memory_functions", 0),
        ("used_memory_scripts", 0),
        ("used_memory_scripts_human", "0B"),
        ("mem_cluster_links", 0),
    ];

    public InfoSection Section => new("Memory", Lines);

    private IEnumerable<(string, object)> Lines()
    {
        var now = MemoryReport.Of(server);
        var machine = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        return
        [
            ("used_memory", now.UsedBytes),
            ("used_memory_human", MemoryText.Of(now.UsedBytes)),
            ("used_memory_rss", now.ResidentBytes),
            ("used_memory_rss_human", MemoryText.Of(now.ResidentBytes)),
            ("used_memory_peak", now.PeakBytes),
            ("used_memory_peak_human", MemoryText.Of(now.PeakBytes)),
            ("used_memory_peak_perc", Percentage(now.PeakPercentage)),
            ("used_memory_overhead", now.OverheadBytes),
            ("used_memory_startup", now.StartupBytes),
            ("used_memory_dataset", now.DatasetBytes),
            ("used_memory_dataset_perc", Percentage(now.DatasetPercentage)),
            ("used_memory_managed", server.Memory.ManagedBytes),
            ("total_system_memory", machine),
            ("total_system_memory_human", MemoryText.Of(machine)),
            ("maxmemory", server.Settings.MaxMemory),
            ("maxmemory_human", MemoryText.Of(server.Settings.MaxMemory)),
            ("maxmemory_policy", policy()),
            ("mem_fragmentation_ratio", string.Create(CultureInfo.InvariantCulture, $"{now.FragmentationRatio:F2}")),
            ("mem_fragmentation_bytes", now.FragmentationBytes),
            ("mem_not_counted_for_evict", server.Memory.PassingBytes),
            ("mem_replication_backlog", server.Memory.BacklogBytes),
            ("mem_total_replication_buffers", server.Memory.BacklogBytes + server.Memory.ReplicaBytes),
            ("mem_clients_slaves", server.Memory.ReplicaBytes),
            ("mem_clients_normal", now.ClientBytes),
            ("mem_aof_buffer", now.LogBytes),
            ("mem_allocator", "libc"),
            ("active_defrag_running", 0),
            ("lazyfree_pending_objects", server.Reclaimer.Pending),
            ("lazyfreed_objects", server.Reclaimer.Reclaimed),
            .. Absent,
        ];
    }

    private static string Percentage(double percentage) => string.Create(CultureInfo.InvariantCulture, $"{percentage:F2}%");
}
