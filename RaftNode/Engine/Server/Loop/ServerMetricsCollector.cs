using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Features;
using RaftNode.Server.Memory;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Loop;

/// <summary>
/// Collects the server's metrics on the event loop thread. Collection takes a few microseconds, plus a few more for each command type in
/// use.
/// </summary>
internal sealed class ServerMetricsCollector(ServerContext server)
{
    /// <summary>Collects the server's metrics.</summary>
    /// <param name="iterations">The histogram of event loop iteration durations.</param>
    public ServerMetrics Collect(LatencyHistogram iterations) => new()
    {
        WriteError = server.Services.Storage.WriteError ?? server.Services.Raft.DiskError,
        Clients = Clients(),
        Memory = new MemoryMetrics(UsedMemory.DataBytes, server.Memory.ManagedBytes, server.Memory.PeakBytes, server.Settings.MaxMemory),
        Traffic = Traffic(server.Statistics, server.State.Reads),
        Saves = server.Services.Storage.Saves,
        Aof = server.Services.Storage.Log,
        Databases = [.. server.Databases.Where(database => database.Count > 0 || database.Number == 0).Select(ToMetrics)],
        Commands =
            [.. server.Services.Commands.All.SelectMany(command => command.Subcommands.Prepend(command)).Where(IsUsed).Select(ToMetrics)],
        Errors = [.. server.Errors.ByCode.Select(error => (Encoding.UTF8.GetString(error.Key), error.Value))],
        LoopIterations = DurationMetrics.From(iterations),
        Backup = server.Services.BackupMetrics?.Invoke(),
        Group = server.Services.Raft.Metrics,
    };

    private ClientMetrics Clients()
    {
        var (channels, patterns) = server.Services.Publisher.Counts;
        return new ClientMetrics(server.Sessions.Count, server.Blocked.Count, server.Settings.MaxClients, channels, patterns);
    }

    private static DatabaseMetrics ToMetrics(Keyspace database) => new(database.Number, database.Count, database.ExpiringCount);

    private static bool IsUsed(Command command) =>
        command.Statistics is { Calls: > 0 } or { Rejected: > 0 } or { Failed: > 0 };

    private static CommandMetrics ToMetrics(Command command)
    {
        var counted = command.Statistics;
        return new CommandMetrics(
            command.Name,
            counted.Calls,
            counted.Nanoseconds / 1e9,
            counted.Rejected,
            counted.Failed,
            counted.Latencies is { } latencies ? DurationMetrics.From(latencies) : null);
    }

    private static TrafficMetrics Traffic(ServerStatistics statistics, KeyspaceHitCounter reads) => new()
    {
        Connections = statistics.Connections,
        RejectedConnections = statistics.RejectedConnections,
        Commands = statistics.Commands,
        InputBytes = statistics.InputBytes,
        OutputBytes = statistics.OutputBytes,
        ExpiredKeys = statistics.ExpiredKeys,
        EvictedKeys = statistics.EvictedKeys,
        Hits = reads.Hits,
        Misses = reads.Misses,
    };
}
