using System.Globalization;
using System.Runtime.InteropServices;
using RaftNode.Server.Instrumentation;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Features.Info;

/// <summary>Provides the Server, Clients, Stats, CPU, Modules and Keyspace sections of INFO.</summary>
internal sealed class ServerSections(ServerContext server)
{
    private const int SecondsPerDay = 86_400;

    /// <summary>The maximum value of the LRU clock, which is 24 bits wide in Redis.</summary>
    private const int MaxLruClock = (1 << 24) - 1;

    private readonly ServerStatistics _statistics = server.Statistics;
    private readonly StoreState _state = server.State;
    private readonly RateMeter _commands = new();
    private readonly RateMeter _input = new();
    private readonly RateMeter _output = new();
    private readonly RateMeter _replicaOutput = new();

    public IEnumerable<InfoSection> All =>
    [
        new("Server", Server),
        new("Clients", Clients),
        new("Stats", Statistics),
        new("CPU", Cpu),
        new("Modules", static () => []),
        new("Keyspace", Keyspaces),
    ];

    /// <summary>Samples the counters that INFO reports as instantaneous rates. Called on every server tick.</summary>
    public void Sample()
    {
        _commands.Sample(_statistics.Commands, _state.RealNow);
        _input.Sample(_statistics.InputBytes, _state.RealNow);
        _replicaOutput.Sample(_statistics.ReplicaOutputBytes, _state.RealNow);
        _output.Sample(_statistics.OutputBytes, _state.RealNow);
    }

    private IEnumerable<(string, object)> Server()
    {
        var seconds = (_state.Now - server.Identity.StartedAt) / 1000;
        return
        [
            ("redis_version", ServerVersion.Redis),
            ("redis_git_sha1", "00000000"),
            ("redis_git_dirty", 0),
            ("redis_mode", "standalone"),
            ("server_name", "raftnode"),
            ("os", RuntimeInformation.OSDescription),
            ("arch_bits", 64),
            ("runtime", RuntimeInformation.FrameworkDescription),
            ("multiplexing_api", Platform.UsesLinuxCalls ? "epoll" : "select"),
            ("process_id", Environment.ProcessId),
            ("process_supervised", "no"),
            ("run_id", server.Identity.RunId),
            ("tcp_port", server.Settings.MainPort),
            ("server_time_usec", _state.Now * 1000),
            ("uptime_in_seconds", seconds),
            ("uptime_in_days", seconds / SecondsPerDay),
            ("hz", 10),
            ("configured_hz", 10),
            ("lru_clock", _state.Now / 1000 & MaxLruClock),
            ("executable", Environment.ProcessPath ?? ""),
            ("config_file", server.Identity.ConfigurationPath ?? ""),
            ("io_threads_active", 0),
        ];
    }

    private IEnumerable<(string, object)> Clients()
    {
        var all = server.Sessions.All.ToArray();
        return
        [
            ("connected_clients", server.Sessions.Count - server.Sessions.All.Count(static session => session.IsReplica)),
            ("cluster_connections", 0),
            ("maxclients", server.Settings.MaxClients),
            ("client_recent_max_input_buffer", all.Select(session => (long)session.Reader.BufferBytes).DefaultIfEmpty().Max()),
            ("client_recent_max_output_buffer", all.Select(session => session.OutputBytes).DefaultIfEmpty().Max()),
            ("blocked_clients", all.Count(IsBlocked)),
            ("clients_in_timeout_table", server.Blocked.CountWithDeadline),
        ];
    }

    private IEnumerable<(string, object)> Statistics() =>
    [
        ("total_connections_received", _statistics.Connections),
        ("total_commands_processed", _statistics.Commands),
        ("instantaneous_ops_per_sec", (long)_commands.PerSecond),
        ("total_net_input_bytes", _statistics.InputBytes),
        ("total_net_output_bytes", _statistics.OutputBytes),
        ("instantaneous_input_kbps", string.Create(CultureInfo.InvariantCulture, $"{_input.PerSecond / 1024:F2}")),
        ("instantaneous_output_kbps", string.Create(CultureInfo.InvariantCulture, $"{_output.PerSecond / 1024:F2}")),
        ("total_net_repl_output_bytes", _statistics.ReplicaOutputBytes),
        ("instantaneous_output_repl_kbps", string.Create(CultureInfo.InvariantCulture, $"{_replicaOutput.PerSecond / 1024:F2}")),
        ("sync_full", _statistics.FullSyncs),
        ("sync_partial_ok", _statistics.PartialSyncs),
        ("sync_partial_err", _statistics.RejectedPartialSyncs),
        ("rejected_connections", _statistics.RejectedConnections),
        ("client_query_buffer_limit_disconnections", _statistics.QueryBufferDisconnections),
        ("client_output_buffer_limit_disconnections", _statistics.OutputBufferDisconnections),
        ("expired_keys", _statistics.ExpiredKeys),
        ("expired_stale_perc", string.Create(CultureInfo.InvariantCulture, $"{server.Expiry.StalePercentage:F2}")),
        ("expired_time_cap_reached_count", _statistics.ExpiryTimeCapReached),
        ("expire_cycle_cpu_milliseconds", (long)_statistics.ExpiryTime.TotalMilliseconds),
        ("keyspace_hits", _state.Reads.Hits),
        ("keyspace_misses", _state.Reads.Misses),
        ("total_error_replies", server.Errors.Total),
        ("total_reads_processed", _statistics.Reads),
        ("total_writes_processed", _statistics.Writes),
        .. PlaceholderFields.Statistics,
    ];

    private static IEnumerable<(string, object)> Cpu()
    {
        if (OperatingSystem.IsBrowser() || OperatingSystem.IsIOS() || OperatingSystem.IsTvOS())
        {
            return [];
        }

        var usage = Environment.CpuUsage;
        return
        [
            ("used_cpu_sys", Seconds(usage.PrivilegedTime)),
            ("used_cpu_user", Seconds(usage.UserTime)),
            .. PlaceholderFields.Cpu,
        ];
    }

    private IEnumerable<(string, object)> Keyspaces() =>
        from database in server.Databases
        where database.Count > 0
        select (
            $"db{database.Number}",
            (object)$"keys={database.Count},expires={database.ExpiringCount},avg_ttl={database.AverageTtlMilliseconds}");

    private static string Seconds(TimeSpan time) => time.TotalSeconds.ToString("F6", CultureInfo.InvariantCulture);

    /// <summary>
    /// Returns whether a client is blocked in a command, is paused, or is waiting for a forwarded request that may take a long time on the
    /// Raft leader.
    /// </summary>
    private bool IsBlocked(Session session) =>
        session.Blocked is not null || session.Holds.HasFlag(Hold.Paused) || server.Services.Raft.Gate?.MayBlock(session) == true;
}
