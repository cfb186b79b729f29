using Operations.Deployments;
using Operations.Deployments.Published;

namespace Operations.Benchmark;

/// <summary>Runs the published containers with bare servers, which have the same timeouts and persistence and use IP addresses.</summary>
internal sealed class StockDeployment(World world, Product product, Size size) : PublishedDeployment(world, product, size)
{
    public override async Task CreateAsync()
    {
        await base.CreateAsync();
        if (World.IsCluster)
        {
            await Wait.UntilNoErrorAsync(() => CheckHealthAsync(Nodes), RecoveryTimeout, intervalMilliseconds: 50);
            await Processes.RunAsync(
            [
                $"{World.ServerDirectory}/redis-cli", "-a", Connection.Password, "--cluster", "create",
                .. Servers.Select(node => $"{GetAddress(node)}"), "--cluster-replicas", $"{Size!.Replicas}", "--cluster-yes",
            ]);
        }
    }

    public override async Task<string?> CheckHealthAsync(params string[] nodes)
    {
        foreach (var node in nodes)
        {
            if (!await IsReadyAsync(node))
            {
                return $"{node} isn't ready";
            }
        }

        return null;
    }

    protected override Dictionary<string, Service> ReadServices(string directory) => base.ReadServices(directory).ToDictionary(
        node => node.Key,
        node => node.Value with
        {
            // Sentinels rewrite the configuration files, so create them only once.
            Entrypoint =
            [
                "sh", "-c", $"""[ -e redis.conf ] || echo "$0" >redis.conf; exec redis-server /data/redis.conf $1""",
                string.Join('\n', ["dir /data", $"requirepass {Connection.Password}", .. GetSettings(node.Key)]),
                IsSentinel(node.Key) ? "--sentinel" : "",
            ],
        });

    /// <summary>Returns the IP address and the port of a server. The servers get the first addresses, in order.</summary>
    private static string Locate(int index) =>
        $"{Network.GetAddress(Network.Numbers.ElementAt(index), isIPv6: false)} {Network.ServerPort}";

    private async Task<bool> IsReadyAsync(string node) => IsSentinel(node)
        ? (await this.ReadInfoAsync(node, "sentinel")).GetValueOrDefault("master0", "")
            .EndsWith($"slaves={Size!.Replicas},sentinels={Sentinels.Length}", StringComparison.Ordinal)
        : await QueryAsync(node, "PING") is "PONG";

    private string[] GetSettings(string node) => IsSentinel(node)
        ?
        [
            $"sentinel monitor {Inspection.SentinelService} {Locate(0)} 2",
            $"sentinel auth-pass {Inspection.SentinelService} {Connection.Password}",
            $"sentinel down-after-milliseconds {Inspection.SentinelService} {World.DetectionMilliseconds}",
            $"sentinel failover-timeout {Inspection.SentinelService} {World.FailoverTimeoutMilliseconds}",
            .. Enumerable.Range(1, Size!.Replicas).Select(index => $"sentinel known-replica {Inspection.SentinelService} {Locate(index)}"),
        ]
        :
        [
            "save \"\"", "appendonly yes", $"masterauth {Connection.Password}", "repl-diskless-sync-delay 0",
            .. World.IsCluster
                ? ["cluster-enabled yes", $"cluster-node-timeout {World.DetectionMilliseconds}", "cluster-require-full-coverage no"]
                : node == "cache-1" ? Array.Empty<string>() : [$"replicaof {Locate(0)}"],
        ];
}
