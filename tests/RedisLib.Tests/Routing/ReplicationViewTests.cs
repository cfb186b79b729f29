using RedisLib.Connections;
using RedisLib.Modes.Cluster;
using RedisLib.Routing;
using static RedisLib.Tests.Administration.Reports;

namespace RedisLib.Tests.Routing;

public sealed class ReplicationViewTests : IAsyncLifetime
{
    private readonly NodePool _nodes = new(endpoint => new NodeConnection(new NodeConnectionOptions { Endpoint = endpoint }));

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _nodes.DisposeAsync().AsTask();

    [Fact]
    public void A_replica_of_another_master_does_not_serve_reads()
    {
        var serving = ReplicationView.GetServingNodes(At(1), [Master(1, 2), Replica(2, of: 1), Master(3, 4), Replica(4, of: 3)], _nodes);

        Assert.Equal([At(2)], serving.Replicas.Select(node => node.Endpoint));
        Assert.Empty(serving.StaleReplicas);
    }

    [Fact]
    public void A_disconnected_replica_serves_stale_reads_only_if_it_has_synced_since_startup()
    {
        var serving = ReplicationView.GetServingNodes(
            null,
            [UnresponsiveNode(1), Replica(2, of: 1, isLinkUp: false, offset: 7), Replica(3, of: 1, isLinkUp: false, offset: 0)],
            _nodes);

        Assert.Empty(serving.Replicas);
        Assert.Equal([At(2)], serving.StaleReplicas.Select(node => node.Endpoint));
    }

    [Fact]
    public void An_in_sync_cluster_replica_serves_reads_until_its_connection_is_lost()
    {
        var replicas = ClusterReplicas.None.With(
            [Replica(2, of: 1), Replica(3, of: 1, isLinkUp: false), Replica(4, of: 1, isLinkUp: false, offset: 0)]);

        Assert.Equal([At(2)], replicas.InSync);
        Assert.Equal([At(3)], replicas.Stale);
        Assert.Equal([At(2)], replicas.With([UnresponsiveNode(2)]).InSync);
        Assert.Empty(replicas.Without([At(2)]).With([UnresponsiveNode(2)]).InSync);
    }
}
