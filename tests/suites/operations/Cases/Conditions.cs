using Operations.Deployments;

namespace Operations.Cases;

/// <summary>Makes a topology slow during an operation, as a large data set or a busy network would.</summary>
internal static class Conditions
{
    public const string None = "normal";

    /// <summary>The primary's replication stream is stalled, so its replicas are connected but behind.</summary>
    public const string Lag = "lag";

    /// <summary>Servers that have data need about 40 seconds to load it.</summary>
    public const string SlowLoad = "slow-load";

    /// <summary>The replicas need about ten seconds to write an AOF or a snapshot.</summary>
    public const string SlowRewrite = "slow-rewrite";

    /// <summary>The time after which a stalled stream continues. It's longer than a graceful stop should wait for a replica.</summary>
    private static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(30);

    /// <summary>The load time, which is longer than sentinels wait for a primary that is loading.</summary>
    private static readonly TimeSpan LoadTime = TimeSpan.FromSeconds(40);

    private static readonly TimeSpan RewriteTime = TimeSpan.FromSeconds(10);

    /// <summary>Runs an operation under a condition.</summary>
    public static Task RunAsync(string condition, Scene scene, Func<Task> operation) => condition switch
    {
        None => operation(),
        Lag => WithLagAsync(scene, operation),
        SlowLoad => WithSlowLoadAsync(scene, operation),
        SlowRewrite => WithDelayAsync(scene, scene.Replicas, "rdb-key-save-delay", RewriteTime, operation),
        _ => throw new FormatException($"'{condition}' isn't a condition."),
    };

    private static async Task WithLagAsync(Scene scene, Func<Task> operation)
    {
        var deployment = scene.Deployment;
        var clients = await deployment.QueryAsync(scene.Primary, "CLIENT", "LIST", "TYPE", "replica") as string ?? "";
        Log.Write($"stalling the replication stream of {scene.Primary}");
        foreach (var address in clients.Split(' ').Where(field => field.StartsWith("addr=", StringComparison.Ordinal)))
        {
            var port = address[(address.LastIndexOf(':') + 1)..];
            await deployment.RunInNetworkAsync(scene.Primary, "iptables", "-A", "OUTPUT", "-p", "tcp", "--dport", port, "-j", "DROP");
        }

        await scene.Testbed.WaitUntilWritableAsync();
        var exit = deployment.WaitForExitAsync(scene.Primary);
        var running = operation();
        await Task.WhenAny(running, exit, Wait.ForAsync(MaxLag));
        Log.Write("ending the stall");
        await deployment.RunInNetworkAsync(scene.Primary, "iptables", "-F", "OUTPUT");
        await running;
    }

    private static async Task WithSlowLoadAsync(Scene scene, Func<Task> operation)
    {
        // The delay also applies to each command in an AOF, so rewrite the files first.
        var deployment = scene.Deployment;
        await Task.WhenAll(deployment.Servers.Select(node => deployment.QueryAsync(node, "BGREWRITEAOF")));
        await scene.Testbed.WaitUntilWritableAsync();
        await WithDelayAsync(scene, [scene.Primary, .. scene.Replicas], "key-load-delay", LoadTime, async () =>
        {
            var (exit, running) = (deployment.WaitForExitAsync(scene.Primary), operation());
            await exit;
            await Wait.UntilAsync(async () => await deployment.FindErrorAsync() is null, LoadTime, intervalMilliseconds: 2000);
            await ClearDelayAsync(scene, [scene.Primary, .. scene.Replicas], "key-load-delay");
            await running;
        });
    }

    /// <summary>Spreads a duration over the keys of servers, from their next start until an operation has finished.</summary>
    private static async Task WithDelayAsync(Scene scene, string[] servers, string setting, TimeSpan duration, Func<Task> operation)
    {
        var keys = await scene.Deployment.QueryAsync(scene.Primary, "DBSIZE") as long? ?? Testbed.KeysPerShard;
        var arguments = $"--{setting} {(long)duration.TotalMicroseconds / Math.Max(keys, 1)} --loading-process-events-interval-bytes 1024";
        Array.ForEach(servers, node => Deployment.SetServerArguments(node, arguments));
        await operation();
        await ClearDelayAsync(scene, servers, setting);
    }

    private static Task<bool[]> ClearDelayAsync(Scene scene, string[] servers, string setting) => Task.WhenAll(servers.Select(node =>
    {
        Deployment.SetServerArguments(node, "");
        return Wait.UntilAsync(async () => await scene.Deployment.QueryAsync(node, "CONFIG", "SET", setting, "0") is "OK", LoadTime, 200);
    }));
}
