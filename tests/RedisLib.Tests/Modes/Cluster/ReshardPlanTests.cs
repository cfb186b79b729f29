using RedisLib.Administration;
using RedisLib.Modes.Cluster;
using RedisLib.Slots;

namespace RedisLib.Tests.Modes.Cluster;

public sealed class ReshardPlanTests
{
    private const long Mebibyte = SimulatedCluster.Mebibyte;

    /// <summary>
    /// A layout lists the nodes n1, n2, and so on. <c>M</c> is a master with slots, <c>E</c> is an empty master, and a digit is a replica
    /// of that node. The suffix <c>-</c> marks a node that leaves, and <c>!</c> marks one that is down.
    /// </summary>
    [Theory]
    [InlineData("M M M 1 2 3", 3, "complete")]
    [InlineData("M M M E", 4, "move n1 n2 n3 n4")]
    [InlineData("M M M E 1 2 3 4", 4, "move n1 n2 n3 n4")]
    [InlineData("M M M 1 2 3 E E", 4, "replicate n8 n7")]
    [InlineData("M M M 1 2 3 2 E", 4, "replicate ? n8")]
    [InlineData("M M M 1 2 3 1 2", 4, "detach n8")]
    [InlineData("M M M 1 2 E", 3, "replicate n6 n3")]
    [InlineData("M M M 1 1 2", 3, "replicate ? n3")]
    [InlineData("M M M M-", 3, "move n1 n2 n3")]
    [InlineData("M- M M M 1- 2 3 4", 3, "move n2 n3 n4")]
    [InlineData("M M M M- M- 1 2 3 4- 5-", 3, "move n1 n2 n3")]
    [InlineData("M M M- 1 2 3 3", 3, "promote n6")]
    [InlineData("M M! M M-", 3, "wait")]
    [InlineData("M M M M-!", 3, "wait")]
    [InlineData("M M M E!", 4, "wait")]
    public async Task The_next_step_depends_only_on_the_layout(string layout, int shards, string expected)
    {
        var words = layout.Split(' ');
        var owners = Enumerable.Range(0, words.Length).Where(index => words[index][0] == 'M').ToArray();
        var cluster = new SimulatedCluster(shards: 5, owners: 1);
        cluster.Nodes.RemoveRange(words.Length, cluster.Nodes.Count - words.Length);
        foreach (var (node, word) in cluster.Nodes.Zip(words))
        {
            node.Master = char.IsDigit(word[0]) ? cluster.Nodes[word[0] - '1'] : null;
            node.DownUntil = word.Contains('!') ? TimeSpan.MaxValue : null;
        }

        for (var slot = 0; slot < HashSlot.Count; slot++)
        {
            cluster.Owners[slot] = cluster.Nodes[owners[slot * owners.Length / HashSlot.Count]];
        }

        SimulatedNode[] leaving = [.. cluster.Nodes.Where((_, index) => words[index].Contains('-'))];
        var step = await PlanAsync(cluster, shards, leaving);

        // A question mark stands for a choice between equivalent nodes.
        Assert.Matches($"^{expected.Replace("?", @"n\d", StringComparison.Ordinal)}$", step);
    }

    /// <summary>All sizes are in MiB.</summary>
    [Theory]
    [InlineData("maxmemory:100 used_memory:50", 40, 1, true)]
    [InlineData("maxmemory:100 used_memory:50", 41, 1, false)]
    [InlineData("maxmemory:100 used_memory:50", 30, 30, false)]
    [InlineData("maxmemory:100 used_memory:99", 0, 0, true)]
    [InlineData("maxmemory:100 used_memory:70 mem_not_counted_for_evict:20", 40, 1, true)]
    [InlineData("maxmemory:100 used_memory:55 mem_clients_normal:5", 40, 1, true)]
    [InlineData("maxmemory:100 used_memory:65 mem_clients_normal:15", 40, 1, false)]
    [InlineData("maxmemory:100 used_memory:50 repl_backlog_size:10 repl_backlog_histlen:4", 34, 1, true)]
    [InlineData("maxmemory:100 used_memory:50 repl_backlog_size:10 repl_backlog_histlen:4", 35, 1, false)]
    [InlineData("maxmemory:0 used_memory:50", 9000, 9000, true)]
    [InlineData("maxmemory:0 total_system_memory:8000 used_memory:5000", 2200, 1, true)]
    [InlineData("maxmemory:0 total_system_memory:8000 used_memory:5000", 2201, 1, false)]
    [InlineData("maxmemory:9000 total_system_memory:8000 used_memory:5000", 2201, 1, false)]
    [InlineData("maxmemory:9000 used_memory:50", 40, 1, true, 100)]
    [InlineData("maxmemory:9000 used_memory:50", 41, 1, false, 100)]
    public void Data_fits_up_to_a_share_of_the_lowest_limit(string usage, long incoming, long largestKey, bool fits, long container = 0)
    {
        var info = string.Join('\n', usage.Split(' ').Select(field => field.Split(':'))
            .Select(field => $"{field[0]}:{long.Parse(field[1]) * Mebibyte}").Append("repl_backlog_active:1"));
        var node = new NodeUsage(default, InfoReply.Parse(info)) { ContainerLimit = container * Mebibyte };

        Assert.Equal(fits, node.Fits(incoming * Mebibyte, largestKey * Mebibyte, NodeUsage.PlannedPercent));
    }

    [Theory]
    [InlineData(1, "0-99", null)]
    [InlineData(2, "0-99", "BUMPEPOCH")]
    [InlineData(2, "0-49", null)]
    public void An_owner_gets_a_new_epoch_if_another_master_has_recorded_a_higher_one(int epoch, string slots, string? command)
    {
        const string First = "a 10.0.0.1:6379@16379", Second = "b 10.0.0.2:6379@16379";
        ClusterNodeReport[] reports =
        [
            Report(1, $"{First} myself,master - 0 0 1 connected 0-99\n{Second} master - 0 0 2 connected 100-16383"),
            Report(2, $"{First} master - 0 0 {epoch} connected {slots}\n{Second} myself,master - 0 0 2 connected 100-16383"),
        ];
        var specification = new TopologySpecification
        {
            Mode = RedisMode.Cluster,
            DataNodes = [.. reports.Select(one => new TopologyNode(one.Endpoint, 16379))],
        };

        var step = new ReshardPlan(specification, reports, []).NextBack([]);

        Assert.Equal(command, (step as ReshardStep.Run)?.Commands.Single(one => one.Node == reports[0].Endpoint).Arguments[0]);

        static ClusterNodeReport Report(int number, string view)
        {
            var endpoint = new RedisEndpoint($"10.0.0.{number}", 6379);
            return new(endpoint, InfoReply.Parse("cluster_state:ok"), ClusterNodesReply.Parse(view, endpoint), null, null);
        }
    }

    private static async Task<string> PlanAsync(SimulatedCluster cluster, int shards, SimulatedNode[] leaving)
    {
        var plan = new ReshardPlan(
            cluster.GetSpecification(shards),
            await cluster.ReadAsync(waitForSlowNodes: false, CancellationToken.None),
            [.. leaving.Select(node => node.Endpoint)]);
        string GetName(RedisEndpoint endpoint) => cluster.Nodes.Single(node => node.Endpoint == endpoint).Id;
        return plan.Next() switch
        {
            null => "complete",
            ReshardStep.Wait => "wait",
            ReshardStep.Move => $"move {string.Join(' ', plan.Masters.Select(master => master.Myself!.Id).Order())}",
            ReshardStep.Run { Commands: [{ Arguments: ["REPLICATE", var master] } run] } => $"replicate {GetName(run.Node)} {master}",
            ReshardStep.Detach detach => $"detach {GetName(detach.Replica)}",
            ReshardStep.FailOver failover => $"promote {GetName(failover.Replica)}",
            var other => other.Description,
        };
    }
}
