using RedisTopologies.Hosting.Publishing;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>
/// Runs the planner of published clusters against a model that applies each step. The deployment suite uses real servers.
/// </summary>
public sealed class ClusterPlanScriptTests
{
    private const int AllSlots = 16_384;
    private const int MaxSteps = 60;
    private const int Machines = 3;

    private static readonly string Script = NodeScript.Read("cluster-plan.sh");

    private readonly List<Node> _nodes = [];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public async Task Every_resize_converges_to_shards_that_survive_the_loss_of_a_machine(int seed)
    {
        var random = new Random(seed);
        for (var round = 0; round < 5; round++)
        {
            var (shards, copies) = (random.Next(3, 6), random.Next(1, 4));
            Resize(shards * copies);

            // Move every node, as a drain or a restart of all pods can.
            var machines = Enumerable.Range(0, shards * copies).Select(index => $"m{index % Machines}").ToArray();
            random.Shuffle(machines);
            _nodes.Where(node => node.IsMember).Zip(machines).ToList().ForEach(pair => pair.First.Machine = pair.Second);

            await ConvergeAsync(shards);

            var groups = _nodes.GroupBy(node => node.Master ?? node).ToArray();
            Assert.Equal(Enumerable.Repeat(copies, shards), groups.Select(shard => shard.Count()));
            Assert.All(groups, shard => Assert.True(shard.Key is { Slots: > 0, IsMember: true }));
            Assert.All(groups, shard => Assert.True(copies == 1 || shard.DistinctBy(node => node.Machine).Count() > 1, Describe()));
        }
    }

    [Fact]
    public async Task A_new_cluster_is_paired_without_moving_a_replica_or_a_master()
    {
        foreach (var machines in (string[])["aabbcc", "abcabc", "abccba", "abbcca", "aabcbc", "abcacb"])
        {
            _nodes.Clear();
            _nodes.AddRange(machines.Select((machine, index) => new Node($"n{index + 1}") { Machine = $"{machine}" }));

            Assert.Equal(["assign", "replicate", "replicate", "replicate"], await ConvergeAsync(shards: 3));
        }
    }

    [Theory]
    [InlineData("n8", "wait n8 stopped before its hash slots were moved")]
    [InlineData("n2", "wait waiting for n2 to respond")]
    public async Task A_shrink_waits_while_a_node_that_it_needs_is_down(string down, string expected)
    {
        Resize(8);
        await ConvergeAsync(shards: 8);
        Resize(7);
        _nodes.Single(node => node.Name == down).State = "down";

        Assert.StartsWith(expected, await PlanAsync(shards: 7), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_master_whose_replica_is_down_gets_a_surplus_replica_of_another_shard()
    {
        Resize(7);
        await ConvergeAsync(shards: 3);
        var shards = _nodes.Where(node => node.Master is not null).GroupBy(node => node.Master!).OrderBy(shard => shard.Count()).ToList();
        shards[0].Single().State = "down";

        var step = (await PlanAsync(shards: 3)).Split(' ');

        Assert.Equal(("replicate", shards[0].Key.Name), (step[0], step[2]));
        shards[2].Single(node => node.Name == step[1]).Master = shards[0].Key;
        shards[1].Single().State = "down";
        Assert.StartsWith("wait ", await PlanAsync(shards: 3), StringComparison.Ordinal);
    }

    private void Resize(int size)
    {
        _nodes.AddRange([.. Enumerable.Range(1, size).Skip(_nodes.Count).Select(number => new Node($"n{number}"))]);
        _nodes.Skip(size).ToList().ForEach(node => node.IsMember = false);
    }

    private string Describe() => string.Join('\n', _nodes.Select(node =>
        $"{node.Name} {node.Name} {node.State} {(node.IsMember ? 1 : 0)} {node.Master?.Name ?? "-"} {node.Slots} {node.Machine} -"));

    private async Task<string> PlanAsync(int shards) =>
        (await Tool.RunAsync("sh", ["-c", $"{Script}\necho \"$1\" | plan_step {shards} 1", "sh", Describe()])).Trim();

    /// <summary>Applies steps until the plan is complete, and returns their names.</summary>
    private async Task<List<string>> ConvergeAsync(int shards)
    {
        var steps = new List<string>();
        while ((await PlanAsync(shards)).Split(' ') is [var action and not "complete", .. var arguments])
        {
            Assert.True(steps.Count < MaxSteps && action != "wait", $"{string.Join(", ", steps)}, {action}\n{Describe()}");
            steps.Add(action);
            Apply(action, [.. arguments.Select(name => _nodes.Single(node => node.Name == name))]);
        }

        return steps;
    }

    private void Apply(string action, Node[] nodes)
    {
        var first = nodes[0];
        switch (action)
        {
            case "assign" or "grow" or "shrink":
                Assert.All(nodes, node => Assert.Null(node.Master));
                _nodes.ForEach(node => node.Slots = nodes.Contains(node) ? AllSlots / nodes.Length : 0);
                break;
            case "replicate" or "detach":
                Assert.Equal(0, first.Slots);
                first.Master = nodes.ElementAtOrDefault(1);
                Assert.Null(first.Master?.Master);
                // The replicas of a node that becomes a replica follow it to its master.
                _nodes.Where(node => node.Master == first).ToList().ForEach(node => node.Master = first.Master);
                break;
            case "promote" or "spread":
                var old = first.Master!;
                _nodes.Where(node => node.Master == old || node == old).ToList().ForEach(node => node.Master = first);
                (first.Master, first.Slots, old.Slots) = (null, old.Slots, 0);
                break;
            default:
                Assert.Equal("forget", action);
                Assert.All(nodes, node => Assert.True(node is { IsMember: false, Slots: 0 }));
                _nodes.RemoveAll(nodes.Contains);
                Assert.DoesNotContain(_nodes, node => nodes.Contains(node.Master));
                break;
        }
    }

    private sealed class Node(string name)
    {
        public string Name => name;

        public string State { get; set; } = "up";

        public bool IsMember { get; set; } = true;

        public Node? Master { get; set; }

        public int Slots { get; set; }

        public string Machine { get; set; } = "-";
    }
}
