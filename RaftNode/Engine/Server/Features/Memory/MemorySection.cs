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
    private static readonly (string Name, object Value)[] Placeholders =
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

    public InfoSection Section => new("Memory", GetFields);

    private IEnumerable<(string, object)> GetFields()
    {
        var report = MemoryReport.Create(server);
        var machine = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        return
        [
            ("used_memory", report.UsedBytes),
            ("used_memory_human", ByteSizeFormatter.Format(report.UsedBytes)),
            ("used_memory_rss", report.ResidentBytes),
            ("used_memory_rss_human", ByteSizeFormatter.Format(report.ResidentBytes)),
            ("used_memory_peak", report.PeakBytes),
            ("used_memory_peak_human", ByteSizeFormatter.Format(report.PeakBytes)),
            ("used_memory_peak_perc", Percentage(report.PeakPercentage)),
            ("used_memory_overhead", report.OverheadBytes),
            ("used_memory_startup", report.StartupBytes),
            ("used_memory_dataset", report.DatasetBytes),
            ("used_memory_dataset_perc", Percentage(report.DatasetPercentage)),
            ("used_memory_managed", server.Memory.ManagedBytes),
            ("total_system_memory", machine),
            ("total_system_memory_human", ByteSizeFormatter.Format(machine)),
            ("maxmemory", server.Settings.MaxMemory),
            ("maxmemory_human", ByteSizeFormatter.Format(server.Settings.MaxMemory)),
            ("maxmemory_policy", policy()),
            ("mem_fragmentation_ratio", string.Create(CultureInfo.InvariantCulture, $"{report.FragmentationRatio:F2}")),
            ("mem_fragmentation_bytes", report.FragmentationBytes),
            ("mem_not_counted_for_evict", server.Memory.TransientBytes),
            ("mem_replication_backlog", server.Memory.BacklogBytes),
            ("mem_total_replication_buffers", server.Memory.BacklogBytes + server.Memory.ReplicaBytes),
            ("mem_clients_slaves", server.Memory.ReplicaBytes),
            ("mem_clients_normal", report.ClientBytes),
            ("mem_aof_buffer", report.LogBytes),
            ("mem_allocator", "libc"),
            ("active_defrag_running", 0),
            ("lazyfree_pending_objects", server.Reclaimer.Pending),
            ("lazyfreed_objects", server.Reclaimer.Reclaimed),
            .. Placeholders,
        ];
    }

    private static string Percentage(double percentage) => string.Create(CultureInfo.InvariantCulture, $"{percentage:F2}%");
}
