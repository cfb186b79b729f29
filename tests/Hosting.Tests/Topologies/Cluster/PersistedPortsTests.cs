using RedisLib;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Topologies.Cluster;

namespace Hosting.Tests.Topologies.Cluster;

/// <summary>
/// Tests port assignment for a persistent cluster. Port reuse matters because a replica synchronizes with any server that listens at its
/// master's address.
/// </summary>
public sealed class PersistedPortsTests : IDisposable
{
    private const int FirstPort = 7400;

    private static readonly string[] Names = [.. Enumerable.Range(1, 6).Select(number => $"cache-{number}")];

    private readonly string _path = Path.Combine(Path.GetTempPath(), $"hosting-tests-{Guid.NewGuid():N}");

    [Fact]
    public void A_node_that_lost_its_files_gets_a_new_port()
    {
        WriteState(nodesWithFiles: Names[1..]);
        var ports = Ports(Add());
        Assert.NotEqual(FirstPort, ports[0]);
        Assert.Equal(Enumerable.Range(FirstPort + 1, 5), ports.Skip(1));
    }

    [Fact]
    public void Fixed_ports_are_rejected_if_a_node_lost_its_files()
    {
        WriteState(nodesWithFiles: Names[1..]);
        var exception = Assert.Throws<DistributedApplicationException>(() => Ports(Add().WithPorts(FirstPort)));
        Message.Names(exception.Message, "cache-1", "lost its files");
        Assert.Contains("remove FirstPort", exception.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(6)]
    [InlineData(0)]
    public void Fixed_ports_are_allowed_if_all_nodes_or_no_nodes_have_their_files(int nodesWithFiles)
    {
        WriteState(Names[..nodesWithFiles]);
        Assert.Equal(Enumerable.Range(FirstPort, 6), Ports(Add().WithPorts(FirstPort)));
    }

    [Fact]
    public void Fixed_ports_are_allowed_if_the_first_start_was_interrupted_before_the_cluster_formed()
    {
        WriteState([.. Names.Where(name => name != "cache-2")], isFormed: false);
        Assert.Equal(Enumerable.Range(FirstPort, 6), Ports(Add().WithPorts(FirstPort)));
    }

    [Fact]
    public void Fixed_ports_are_allowed_if_only_removed_nodes_are_missing_their_files()
    {
        WriteState(nodesWithFiles: Names[..3]);
        Assert.Equal(Enumerable.Range(FirstPort, 3), Ports(Add(replicasPerMaster: 0).WithPorts(FirstPort)));
    }

    [Fact]
    public async Task A_cluster_file_locked_by_a_previous_server_is_read_after_the_lock_is_released()
    {
        WriteState(nodesWithFiles: Names[2..3], isFormed: false);
        var locked = new FileStream(
            Path.Combine(_path, Names[2], ClusterFiles.GetName(0)), FileMode.Open, FileAccess.ReadWrite, FileShare.None);
        var ports = Task.Run(() => Ports(Add().WithPorts(FirstPort)));
        await Assert.ThrowsAsync<TimeoutException>(() => ports.WaitAsync(TimeSpan.FromSeconds(1)));
        await locked.DisposeAsync();
        Assert.Equal(Enumerable.Range(FirstPort, 6), await ports);
    }

    public void Dispose() => TemporaryRoot.Remove(_path);

    private static IEnumerable<int> Endpoints(RedisTopologyResource topology) => topology.DataNodes.Select(node =>
        node.Annotations.OfType<EndpointAnnotation>().Single(one => one.Name == RedisTopologyResource.EndpointName).Port!.Value);

    private static int[] Ports(IResourceBuilder<RedisClusterResource> cluster) => [.. Endpoints(cluster.Resource)];

    /// <summary>Writes the state left by a previous run, with cluster configuration files for only the specified nodes.</summary>
    private void WriteState(string[] nodesWithFiles, bool isFormed = true)
    {
        using var directory = new TopologyDirectory(_path, "cache", isPersistent: true);
        directory.WriteState(new PersistedState(
            "cache",
            RedisMode.Cluster,
            RedisRuntime.Process,
            Names.Index().ToDictionary(node => node.Item, node => new NodePorts(FirstPort + node.Index, FirstPort + 6 + node.Index)),
            Master: null,
            InSync: []));
        foreach (var node in nodesWithFiles)
        {
            Directory.CreateDirectory(directory.GetNodePath(node));
            var known = Names.Index().Where(other => isFormed || other.Item == node);
            File.WriteAllLines(
                Path.Combine(directory.GetNodePath(node), ClusterFiles.GetName(0)),
                known.Select(other =>
                    $"{other.Index:x40} 127.0.0.1:{FirstPort + other.Index}@{FirstPort + 6 + other.Index} master - 0 0 1 connected"));
        }
    }

    private IResourceBuilder<RedisClusterResource> Add(int replicasPerMaster = 1) =>
        TestApplication.NewBuilder().AddRedisCluster("cache", replicasPerMaster: replicasPerMaster).WithRuntime(RedisRuntime.Process)
            .WithDataDirectory(_path);
}
