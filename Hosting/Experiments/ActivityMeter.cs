using System.Collections.Concurrent;
using RedisLib;
using RedisLib.Resp;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Experiments;

/// <summary>Measures the reads and writes that clients send to the nodes of a topology.</summary>
internal sealed class ActivityMeter(TopologyPlan plan, TopologyController controller)
{
    /// <summary>The timeout for a query to a node. It allows for a busy machine.</summary>
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(3);

    private static readonly RedisCommand ActivityCommand = RedisCommand.Create("INFO", "persistence", "stats", "commandstats");

    private readonly ConcurrentDictionary<string, CommandShape> _shapes = new(StringComparer.Ordinal);

    private string[] DataNodes => [.. plan.DataMembers];

    /// <summary>Reads the counters of the specified nodes. Nodes that don't reply are omitted.</summary>
    public async Task<IReadOnlyDictionary<string, NodeActivity>> SampleAsync(IEnumerable<string> nodes, CancellationToken cancellationToken)
    {
        var queries = nodes.Select(node => controller.QueryAsync(node, ActivityCommand, QueryTimeout, cancellationToken));
        var replies = await Task.WhenAll(queries).ConfigureAwait(false);
        var sample = new Dictionary<string, NodeActivity>(StringComparer.Ordinal);
        foreach (var reply in replies.Where(reply => reply.Reply is not null))
        {
            var info = ReplyFields.ParseInfo(reply.Reply!.Value);
            await ClassifyAsync(reply.Node, NodeActivity.GetCommands(info), cancellationToken).ConfigureAwait(false);
            sample[reply.Node] = NodeActivity.Parse(info, _shapes);
        }

        return sample;
    }

    /// <summary>Returns the number of writes that each node has applied since a sample.</summary>
    public async Task<IReadOnlyDictionary<string, long>> CountWritesAsync(
        IReadOnlyDictionary<string, NodeActivity> since, CancellationToken cancellationToken) =>
        (await SampleAsync(since.Keys, cancellationToken).ConfigureAwait(false))
            .ToDictionary(node => node.Key, node => node.Value.CountWritesSince(since[node.Key]), StringComparer.Ordinal);

    /// <summary>Returns the number of reads that all primaries and replicas served during an operation, or null if one is down.</summary>
    public async Task<long?> CountReadsAsync(Func<Task> during, CancellationToken cancellationToken)
    {
        var nodes = DataNodes;
        var before = await SampleAsync(nodes, cancellationToken).ConfigureAwait(false);
        await during().ConfigureAwait(false);
        var after = await SampleAsync(before.Keys, cancellationToken).ConfigureAwait(false);
        return after.Count == nodes.Length ? after.Sum(node => node.Value.CountReadsSince(before[node.Key])) : null;
    }

    /// <summary>
    /// Returns the commands that all primaries and replicas ran during an operation, or null if a node is down, is too busy, or doesn't
    /// allow <c>MONITOR</c> or <c>COMMAND</c>.
    /// </summary>
    public async Task<IReadOnlyList<ObservedCommand>?> ObserveAsync(Func<Task> during, CancellationToken cancellationToken)
    {
        var monitors = DataNodes.ToDictionary(node => node, _ => new NodeMonitor());
        try
        {
            await Task.WhenAll(monitors.Select(node => StartAsync(node.Key, node.Value))).ConfigureAwait(false);
            await during().ConfigureAwait(false);
            var recordings = await Task.WhenAll(monitors.Values.Select(monitor => monitor.StopAsync(QueryTimeout, cancellationToken)))
                .ConfigureAwait(false);
            if (recordings.Any(lines => lines is null))
            {
                return null;
            }

            string[] all = [.. recordings.SelectMany(lines => lines!)];
            string[] names = [.. all.Select(ObservedCommand.GetName).Distinct()];
            await ClassifyAsync(monitors.Keys.First(), names, cancellationToken).ConfigureAwait(false);
            return names.All(_shapes.ContainsKey) ? [.. all.Select(line => ObservedCommand.Parse(line, _shapes))] : null;
        }
        finally
        {
            foreach (var monitor in monitors.Values)
            {
                monitor.Dispose();
            }
        }

        async Task StartAsync(string node, NodeMonitor monitor)
        {
            var options = await controller.GetConnectionOptionsAsync(node, QueryTimeout, cancellationToken).ConfigureAwait(false);
            await monitor.StartAsync(options, plan.Tls?.Server, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Closes the connections that receive the invalidations of <c>CLIENT TRACKING</c>, which makes their clients discard what they have
    /// cached. Returns whether there were any, or null if a node refused to close one.
    /// </summary>
    public async Task<bool?> ResetNearCachesAsync(CancellationToken cancellationToken)
    {
        var found = false;
        foreach (var node in DataNodes)
        {
            var clients = await QueryAsync(node, RedisCommand.Create("CLIENT", "LIST"), cancellationToken).ConfigureAwait(false);
            foreach (var id in (clients?.AsString() ?? string.Empty).Split('\n').Select(GetInvalidationTarget).OfType<string>().Distinct())
            {
                found = true;
                var kill = RedisCommand.Create("CLIENT", "KILL", "ID", id);
                if (await QueryAsync(node, kill, cancellationToken).ConfigureAwait(false) is null)
                {
                    return null;
                }
            }
        }

        return found;
    }

    /// <summary>Returns the ID of the connection that receives a client's invalidations, or null if it doesn't use tracking.</summary>
    /// <param name="client">A line such as <c>id=7 addr=127.0.0.1:50000 flags=t redir=0</c>.</param>
    private static string? GetInvalidationTarget(string client)
    {
        string? Get(string field) => client.Split(' ').Select(pair => pair.Split('=', 2)).FirstOrDefault(pair => pair[0] == field)?[^1];
        return Get("redir") switch
        {
            null or "-1" => null,
            "0" => Get("id"),
            var target => target,
        };
    }

    /// <summary>Asks a node for the flags and key positions of the commands that haven't been classified yet.</summary>
    private async Task ClassifyAsync(string node, IEnumerable<string> commands, CancellationToken cancellationToken)
    {
        string[] names = [.. commands.Where(name => !_shapes.ContainsKey(name))];
        var query = RedisCommand.Create("COMMAND", [(RedisArgument)"INFO", .. names.Select(name => (RedisArgument)name)]);
        if (names.Length == 0 || await QueryAsync(node, query, cancellationToken).ConfigureAwait(false) is not { } reply)
        {
            return;
        }

        foreach (var (name, command) in names.Zip(reply.AsArray()))
        {
            _shapes[name] = command.IsNull ? default : CommandShape.Parse(command);
        }
    }

    private async Task<RespValue?> QueryAsync(string node, RedisCommand command, CancellationToken cancellationToken) =>
        (await controller.QueryAsync(node, command, QueryTimeout, cancellationToken).ConfigureAwait(false)).Reply;
}
