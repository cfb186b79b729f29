namespace Operations.Deployments;

/// <summary>Reads the state of a topology from its servers, without relying on the product.</summary>
internal static class Inspection
{
    public const string SentinelService = "mymaster";

    public static async Task<Dictionary<string, string>> ReadInfoAsync(this Deployment deployment, string node, string section) =>
        ParseFields(await deployment.QueryAsync(node, "INFO", section));

    public static async Task<bool> IsPrimaryAsync(this Deployment deployment, string node) =>
        await deployment.QueryAsync(node, "ROLE") is object[] and ["master", ..];

    public static async Task<string[]> FindPrimariesAsync(this Deployment deployment) =>
        await deployment.Servers.WhereAsync(deployment.IsPrimaryAsync);

    /// <summary>Returns the other servers of a primary's shard.</summary>
    public static Task<string[]> FindReplicasAsync(this Deployment deployment, string primary) => deployment.Servers.WhereAsync(
        async node => node != primary && (!deployment.World.IsCluster
            || (await deployment.QueryAsync(node, "ROLE") is object[] and ["slave", string host, long port, ..]
                && deployment.FindNode(host, port) == primary)));

    /// <summary>Returns the number of slots of each shard, as a cluster node sees them.</summary>
    public static async Task<long[]> CountSlotsAsync(this Deployment deployment, string node) =>
    [
        .. (await deployment.QueryAsync(node, "CLUSTER", "SLOTS") as object[] ?? []).Cast<object[]>()
            .GroupBy(range => ((object[])range[2])[2], (_, ranges) => ranges.Sum(range => (long)range[1] - (long)range[0] + 1)),
    ];

    public static async Task<string?> AskSentinelAsync(this Deployment deployment, string sentinel) =>
        await deployment.QueryAsync(sentinel, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", SentinelService) is object[]
            and [string host, string port] ? deployment.FindNode(host, long.Parse(port)) : null;

    /// <summary>Returns a description of the first problem in the topology's state, or null if it has recovered.</summary>
    public static async Task<string?> FindErrorAsync(this Deployment deployment)
    {
        var servers = deployment.Servers;
        var states = await Task.WhenAll(servers.Select(node => deployment.ReadInfoAsync(node, "replication")));
        string[] primaries = [.. servers.Where((_, index) => states[index].GetValueOrDefault("role") == "master")];
        var error = servers.Zip(states, (node, state) =>
            !state.ContainsKey("role") ? $"{node} doesn't reply"
            : state.GetValueOrDefault("master_link_status") == "down" ? $"{node} isn't replicating"
            : state["role"] == "master" && state.GetValueOrDefault("connected_slaves") == "0" ? $"the primary {node} has no replica"
            : null).FirstOrDefault(reason => reason is not null);
        if (primaries.Length == 0 || (primaries.Length > 1 && !deployment.World.IsCluster))
        {
            error = $"there are {primaries.Length} primaries";
        }

        error ??= deployment.World.IsCluster
            ? await FindClusterErrorAsync(deployment)
            : await FindSentinelErrorAsync(deployment, primaries[0]);
        return error ?? await deployment.CheckHealthAsync(deployment.Nodes);
    }

    /// <summary>Writes each node's view of the topology to the log.</summary>
    public static async Task LogStateAsync(this Deployment deployment)
    {
        foreach (var node in deployment.Nodes)
        {
            var info = await deployment.ReadInfoAsync(node, Deployment.IsSentinel(node) ? "sentinel" : "replication");
            Log.Write($"STATE {deployment.GetAddress(node)} {string.Join(' ', info.Select(field => $"{field.Key}:{field.Value}"))}", node);
            Log.Write($"HEALTH {await deployment.CheckHealthAsync(node) ?? "healthy"}", node);
            if (deployment.World.IsCluster)
            {
                Log.Write($"\n{await deployment.QueryAsync(node, "CLUSTER", "NODES")}", node);
            }
        }
    }

    private static async Task<string?> FindClusterErrorAsync(Deployment deployment)
    {
        var views = new HashSet<string>();
        foreach (var node in deployment.Servers)
        {
            if (await deployment.QueryAllAsync(node, [["CLUSTER", "INFO"], ["CLUSTER", "SLOTS"]]) is not [var info, object[] ranges]
                || ParseFields(info).GetValueOrDefault("cluster_state") != "ok")
            {
                return $"{node} reports that the cluster is down";
            }

            // A published cluster finishes its moves on its own. Redis 7.0 also imports a slot if it loads keys that it doesn't own.
            if (!deployment.World.IsLocal && await deployment.QueryAsync(node, "CLUSTER", "NODES") is string nodes
                && nodes.Contains("-<-", StringComparison.Ordinal))
            {
                return $"{node} is importing a slot";
            }

            views.Add(string.Join(' ', ranges.Cast<object[]>().Select(range => $"{range[0]}:{((object[])range[2])[2]}").Order()));
        }

        return views.Count > 1 ? "the nodes disagree about the owners of slots" : null;
    }

    private static async Task<string?> FindSentinelErrorAsync(Deployment deployment, string primary)
    {
        foreach (var sentinel in deployment.Sentinels)
        {
            if (await deployment.AskSentinelAsync(sentinel) is var reported && reported != primary)
            {
                return $"the primary is {primary}, but {sentinel} reports {reported ?? "nothing"}";
            }

            // A sentinel that was paused takes no action while it's in TILT mode, and then continues where it left off.
            if (await deployment.QueryAllAsync(sentinel, [["INFO", "sentinel"], ["SENTINEL", "MASTER", SentinelService]])
                is not [var info, object[] fields] || ParseFields(info)["sentinel_tilt"] != "0"
                || fields[Array.IndexOf(fields, "flags") + 1] is not "master")
            {
                return $"{sentinel} is in TILT mode, is running a failover, or considers the primary down";
            }
        }

        return null;
    }

    private static Dictionary<string, string> ParseFields(object? reply) => (reply as string ?? "").Split("\r\n")
        .Select(line => line.Split(':', 2)).Where(parts => parts.Length == 2).DistinctBy(parts => parts[0])
        .ToDictionary(parts => parts[0], parts => parts[1]);

    private static async Task<string[]> WhereAsync(this string[] nodes, Func<string, Task<bool>> predicate)
    {
        var matches = await Task.WhenAll(nodes.Select(predicate));
        return [.. nodes.Where((_, index) => matches[index])];
    }
}
