namespace RaftNode.Telemetry.Metrics;

/// <summary>Renders the response of the <c>/metrics</c> endpoint.</summary>
/// <param name="cache">The metrics cache.</param>
/// <param name="time">The time provider.</param>
/// <param name="lostLines">A function that returns the number of dropped log lines.</param>
internal sealed class MetricsPage(MetricsCache cache, TimeProvider time, Func<long> lostLines)
{
    /// <summary>
    /// The process start time, in Unix seconds. The creation time of this object is close enough and avoids querying the operating system.
    /// </summary>
    private readonly double _startedAt = time.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0;

    /// <summary>
    /// Renders metrics in the Prometheus text format. If <paramref name="metrics"/> is null, only the process, loading and logging metrics
    /// are included.
    /// </summary>
    public string Render(ServerMetrics? metrics)
    {
        var text = new PrometheusText();
        AddProcess(text);
        text.Add("raftnode_loading", MetricKind.Gauge, "Whether the server is loading data.", cache.Phase == ServerPhase.Loading ? 1 : 0);
        text.Add("raftnode_log_lines_lost_total", MetricKind.Counter, "Number of dropped log lines.", lostLines());
        if (metrics is not null)
        {
            foreach (var metric in MetricTable.All)
            {
                text.Add(metric, metrics);
            }
        }

        return text.ToString();
    }

    /// <summary>Adds the process metrics under the standard Prometheus client names, so that existing dashboards work.</summary>
    private void AddProcess(PrometheusText text)
    {
        text.Add("process_start_time_seconds", MetricKind.Gauge, "Start time of the process, in Unix time.", _startedAt);
        text.Add(
            "process_resident_memory_bytes", MetricKind.Gauge, "Resident memory size in bytes.", Environment.WorkingSet);
        if (OperatingSystem.IsLinux() || OperatingSystem.IsWindows() || OperatingSystem.IsMacOS())
        {
            text.Add(
                "process_cpu_seconds_total", MetricKind.Counter, "Total user and system CPU time spent in seconds.",
                Environment.CpuUsage.TotalTime.TotalSeconds);
        }
    }
}
