using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using RedisLib;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Control.Statistics;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace RedisTopologies.Hosting.Control.Telemetry.Metrics;

/// <summary>Defines the metrics of a topology's servers.</summary>
/// <remarks>Names, units, instrument types and attributes match the OpenTelemetry Collector's Redis receiver where it has them.</remarks>
internal sealed class TopologyMetrics
{
    private const string Hits = "keyspace_hits";
    private const string Misses = "keyspace_misses";

    private static readonly (string Field, string Name, string Unit, string Description)[] Counters =
    [
        (Hits, "redis.keyspace.hits", "{hit}", "The number of lookups that found their key."),
        (Misses, "redis.keyspace.misses", "{miss}", "The number of lookups that didn't find their key."),
        ("evicted_keys", "redis.keys.evicted", "{key}", "The number of keys that were evicted because of the memory limit."),
        ("expired_keys", "redis.keys.expired", "{event}", "The number of keys that expired."),
        ("rejected_connections", "redis.connections.rejected", "{connection}", "The number of connections rejected by maxclients."),
        ("total_commands_processed", "redis.commands.processed", "{command}", "The number of commands that a server has run."),
        ("calls", "redis.cmd.calls", "{call}", "The number of calls of a command."),
        ("usec", "redis.cmd.usec", "us", "The total time spent in a command."),
    ];

    private readonly ConcurrentDictionary<RedisEndpoint, ServerCounters> _counters = new();
    private readonly TopologyObserver _observer;
    private readonly Func<RedisEndpoint, string> _getName;

    /// <summary>Creates the instruments.</summary>
    /// <param name="meter">The topology's meter.</param>
    /// <param name="lagUnit">The unit of the replication lag.</param>
    /// <param name="observer">The observer whose latest snapshots the gauges report.</param>
    /// <param name="getName">Returns the name of the node at an endpoint.</param>
    public TopologyMetrics(Meter meter, string lagUnit, TopologyObserver observer, Func<RedisEndpoint, string> getName)
    {
        (_observer, _getName) = (observer, getName);
        foreach (var (field, name, unit, description) in Counters)
        {
            meter.CreateObservableCounter(name, () => ReadCounter(field), unit, description);
        }

        meter.CreateObservableGauge(
            "redis.keyspace.hit_ratio", ReadHitRatio, "1", "The share of all lookups on all servers that found their key.");
        meter.CreateObservableGauge(
            "redis.keys", () => Read((all, node) => all.Nodes[node].Keys), "{key}", "The number of keys in all databases of a server.");
        meter.CreateObservableGauge(
            "redis.db.keys", () => ReadDatabases("keys"), "{key}", "The number of keys in a database.");
        meter.CreateObservableGauge(
            "redis.db.expires", () => ReadDatabases("expires"), "{key}", "The number of keys in a database that have a TTL.");
        meter.CreateObservableGauge(
            "redis.memory.used", () => ReadField("used_memory"), "By", "The amount of memory allocated by a server.");
        meter.CreateObservableGauge(
            "redis.maxmemory", () => ReadField("maxmemory"), "By", "The memory limit of a server, or 0 if it has none.");
        meter.CreateObservableGauge(
            "redis.operations",
            () => Read((all, node) => all.Nodes[node].Operations),
            "{operation}/s",
            "The number of commands processed per second.");
        meter.CreateObservableGauge(
            "redis.replication.lag", () => Read((all, node) => all.GetLag(node)), lagUnit, "How far a replica is behind its primary.");
        meter.CreateObservableUpDownCounter(
            "redis.clients.connected", () => ReadField("connected_clients"), "{client}", "The number of client connections.");
        meter.CreateObservableUpDownCounter(
            "redis.clients.blocked", () => ReadField("blocked_clients"), "{client}", "The number of clients in a blocking call.");
        meter.CreateObservableUpDownCounter("redis.role", ReadRoles, "{role}", "1 for a server's current role, and 0 for the other.");
    }

    /// <summary>Adds the counters in a node's <c>INFO</c> reply.</summary>
    public void Record(RedisEndpoint node, IReadOnlyDictionary<string, string> info) =>
        _counters[node] = _counters.GetValueOrDefault(node, ServerCounters.None).Add(info, Counters.Select(counter => counter.Field));

    /// <summary>Reads the ratio of the exported totals. It has no value before the first lookup.</summary>
    private IEnumerable<Measurement<double>> ReadHitRatio()
    {
        var (hits, misses) = (ReadCounter(Hits).Sum(node => node.Value), ReadCounter(Misses).Sum(node => node.Value));
        return hits + misses == 0 ? [] : [new((double)hits / (hits + misses))];
    }

    private IEnumerable<Measurement<long>> ReadCounter(string field) =>
        from node in _counters
        from counter in node.Value.Totals
        where counter.Key.Field == field
        select counter.Key.Command is { } command
            ? Measure(node.Key, counter.Value, new Tag("cmd", command))
            : Measure(node.Key, counter.Value);

    private IEnumerable<Measurement<long>> Read(Func<TopologyStatistics, RedisEndpoint, long?> getValue)
    {
        var all = _observer.Statistics;
        return
            from node in all.Nodes.Keys
            let value = getValue(all, node)
            where value is not null
            select Measure(node, value.Value);
    }

    private IEnumerable<Measurement<long>> ReadField(string field) => Read((_, node) => _observer.GetNode(node).Info.GetNumber(field));

    /// <summary>Reads a statistic of each database. <c>INFO</c> omits empty databases, so the first one defaults to 0.</summary>
    private IEnumerable<Measurement<long>> ReadDatabases(string statistic) =>
        from node in _observer.Statistics.Nodes.Keys
        let counts = _observer.GetNode(node).Info.GetDatabaseCounts(statistic)
        from database in counts.UnionBy([(Database: "0", Count: 0L)], one => one.Database)
        select Measure(node, database.Count, new Tag("db", database.Database));

    private IEnumerable<Measurement<long>> ReadRoles() =>
        from node in _observer.Statistics.Nodes.Keys
        let current = _observer.GetNode(node).IsMaster ? "primary" : "replica"
        from role in (string[])["primary", "replica"]
        select Measure(node, role == current ? 1 : 0, new Tag("role", role));

    private Measurement<long> Measure(RedisEndpoint node, long value, params Tag[] tags) =>
        new(value, (Tag[])[new("redis.node", _getName(node)), .. tags]);
}
