using RedisLib;
using RedisLib.Administration;
using RedisLib.Connections;

namespace TestServers;

/// <summary>
/// A set of Redis Cluster nodes that haven't been joined into a cluster yet. The first nodes are intended to be the masters.
/// </summary>
public sealed class ClusterServers : ServerGroup
{
    /// <summary>The time that a node can be unreachable before the other nodes consider it failed.</summary>
    public static readonly TimeSpan NodeTimeout = TimeSpan.FromMilliseconds(1500);

    private static readonly string[] ClusterLines =
    [
        "cluster-enabled yes",
        $"cluster-node-timeout {(int)NodeTimeout.TotalMilliseconds}",
        "cluster-allow-reads-when-down yes",
        "cluster-replica-validity-factor 0",
    ];

    /// <summary>Gets the number of nodes that will become masters.</summary>
    public int Masters { get; private init; }

    /// <inheritdoc/>
    public override TopologySpecification Specification => new()
    {
        Mode = RedisMode.Cluster,
        DataNodes = ToNodes(DataNodes),
        Masters = Masters,
        Password = Password,
        Tls = Certificates?.Tls,
    };

    /// <summary>Starts the servers that will become the cluster's masters and replicas.</summary>
    public static Task<ClusterServers> StartAsync(
        int masters = 3,
        int replicasPerMaster = 1,
        string? password = null,
        Certificates? certificates = null,
        params string[] configLines) => StartAsync(
            new RedisProcessOptions { Password = password, Certificates = certificates, ConfigLines = configLines },
            masters,
            replicasPerMaster);

    /// <summary>Starts the servers with the specified options, in addition to the settings that a cluster needs.</summary>
    public static async Task<ClusterServers> StartAsync(RedisProcessOptions options, int masters = 3, int replicasPerMaster = 1) => new()
    {
        DataNodes = await StartAsync(
            masters * (1 + replicasPerMaster), options with { ConfigLines = [.. ClusterLines, .. options.ConfigLines] }),
        Password = options.Password,
        Certificates = options.Certificates,
        Masters = masters,
    };

    /// <summary>
    /// Starts migrating a slot to another master and leaves the migration unfinished, simulating an interrupted resharding.
    /// </summary>
    /// <returns>The source and target masters.</returns>
    public async Task<(RedisEndpoint Source, RedisEndpoint Target)> OpenSlotAsync(int slot)
    {
        await using var administrator = TopologyAdministrator.Create(Specification);
        List<NodeDescription> masters = [];
        await Eventually.Is(async () =>
        {
            var nodes = (await administrator.DescribeAsync(CancellationToken.None)).Nodes;
            masters = [.. nodes.Where(node => node.Slots.Count > 0 && node.Role == NodeRole.Master)];
            return masters.Exists(Serves);
        });
        var source = masters.Single(Serves).Endpoint;
        var target = masters.First(node => node.Endpoint != source).Endpoint;
        await using var from = new NodeConnection(new() { Endpoint = source, Password = Password });
        await using var to = new NodeConnection(new() { Endpoint = target, Password = Password });
        await from.WaitUntilConnectedAsync();
        await to.WaitUntilConnectedAsync();

        // The target claims the slot with an epoch above all epochs it knows, so wait until it knows the source's epoch.
        // Otherwise, a delayed ping can leave the slot without an owner.
        await Eventually.Is(async () => await GetEpochAsync(from, "my") is var epoch
            && await GetEpochAsync(to, "current") >= epoch && await GetEpochAsync(to, "my") != epoch);
        var myId = RedisCommand.Create("CLUSTER", "MYID");
        await to.ExecuteAsync(RedisCommand.Create("CLUSTER", "SETSLOT", slot, "IMPORTING", (await from.ExecuteAsync(myId)).AsBytes()));
        await from.ExecuteAsync(RedisCommand.Create("CLUSTER", "SETSLOT", slot, "MIGRATING", (await to.ExecuteAsync(myId)).AsBytes()));
        return (source, target);

        bool Serves(NodeDescription node) => node.Slots.Any(slots => slots.First <= slot && slot <= slots.Last);
    }

    private static async Task<long> GetEpochAsync(NodeConnection node, string kind)
    {
        var info = (await node.ExecuteAsync(RedisCommand.Create("CLUSTER", "INFO"))).AsString();
        return long.Parse(info.Split($"cluster_{kind}_epoch:")[1].Split('\r')[0]);
    }
}
