using NodeAgent.Topologies.Cluster.Layout;

namespace NodeAgent.Tests.Cluster;

/// <summary>Runs the planner against a model that applies each step.</summary>
public sealed class LayoutPlanTests
{
    private const int AllSlots = 16_384;
    private const int MaxSteps = 60;
    private const int Machines = 3;

    private List<LayoutNode> _nodes = [];

    /// <summary>
    /// A layout lists the nodes n1, n2, and so on. <c>M</c> is a master with slots, <c>E</c> is an empty master, and a digit is a replica
    /// of that node. The suffix <c>-</c> marks a node that leaves, <c>!</c> one that is down, and <c>~</c> one that is synchronizing.
    /// </summary>
    [Theory]
    [InlineData("M M M 1 2 3", 3, "complete")]
    [InlineData("E E E E E E!", 3, "waiting for n6 to start")]
    [InlineData("M M M E E E", 3, "replicate n4>n1 n5>n2 n6>n3")]
    [InlineData("M M M E", 4, "reshard n1 n2 n3 n4")]
    [InlineData("M M M E 1 2 3 4", 4, "reshard n1 n2 n3 n4")]
    [InlineData("M M M E 1 2 3 4~", 4, "waiting for n8 to synchronize")]
    [InlineData("M M M 1 2 3 E E", 4, "replicate n8>n7")]
    [InlineData("M M M 1 2 3 2 E", 4, "replicate n5>n8")]
    [InlineData("M M M 1 2 3 1 2", 4, "detach n8")]
    [InlineData("M M M 1 1 2", 3, "replicate n4>n3")]
    [InlineData("M M M M-", 3, "reshard n1 n2 n3")]
    [InlineData("M M M M-~", 3, "waiting for n4 to synchronize")]
    [InlineData("M- M M M 1- 2 3 4", 3, "reshard n2 n3 n4")]
    [InlineData("M M M- 1 2 3 3", 3, "promote n6")]
    [InlineData("M M M 1 2 3 E- 7-", 3, "forget n7 n8")]
    [InlineData("M M! M M-", 3, "waiting for n2 to respond")]
    [InlineData("M M! M 1 2 3 5", 3, "waiting for n2 to respond")]
    [InlineData("M M M M-!", 3, "n4 stopped before its hash slots were moved")]
    [InlineData("M M M E!", 4, "waiting for n4 to respond")]
    [InlineData("M M M 1! 2 3 3", 3, "replicate n7>n1")]
    [InlineData("M M M 1! 2! 3 1", 3, "waiting for n4 to respond")]
    public void The_next_step_depends_only_on_the_layout(string layout, int shards, string expected) =>
        Assert.StartsWith(expected, Describe(LayoutPlan.Next(Parse(layout), shards, canReshard: true)), StringComparison.Ordinal);

    [Theory]
    [InlineData("M M M 1 2 3 E E", "replicate n7>n1 n8>n2")]
    [InlineData("M M M M- 1 2 3 4", "complete")]
    public void A_substitute_coordinator_keeps_the_existing_shards(string layout, string expected) =>
        Assert.Equal(expected, Describe(LayoutPlan.Next(Parse(layout), shards: 4, canReshard: false)));

    [Theory]
    [InlineData("n4", "waiting for n4 to respond")]
    [InlineData(null, "waiting for node n2 to respond")]
    [InlineData("n2", "replicate n4>n1")]
    public void An_empty_node_is_not_made_a_replica_while_it_may_have_to_reclaim_slots(string? failedOwner, string expected)
    {
        var nodes = Parse("M M! M E");
        nodes[1] = nodes[1] with { Name = failedOwner };

        Assert.StartsWith(expected, Describe(LayoutPlan.Next(nodes, shards: 3, canReshard: true)), StringComparison.Ordinal);
    }

    [Fact]
    public void Every_resize_converges_to_shards_that_survive_the_loss_of_a_machine()
    {
        var random = new Random(1);
        for (var round = 0; round < 200; round++)
        {
            var (shards, copies) = (random.Next(3, 6), random.Next(1, 4));

            // Move every node, as a drain or a restart of all pods can.
            var machines = Enumerable.Range(0, shards * copies).Select(index => $"m{index % Machines}").ToArray();
            random.Shuffle(machines);
            Resize(machines);

            Converge(shards);

            var groups = _nodes.GroupBy(node => node.MasterId ?? node.Id).ToArray();
            Assert.Equal(Enumerable.Repeat(copies, shards), groups.Select(shard => shard.Count()));
            Assert.All(_nodes, node => Assert.True(node.IsMember && node.Slots > 0 == node.MasterId is null));
            Assert.All(groups, shard => Assert.True(copies == 1 || shard.DistinctBy(node => node.Machine).Count() > 1, $"round {round}"));
        }
    }

    [Theory]
    [InlineData("aabbcc")]
    [InlineData("abcabc")]
    [InlineData("abccba")]
    [InlineData("abbcca")]
    [InlineData("aabcbc")]
    [InlineData("abcacb")]
    [InlineData("aaaaaaaabbbbbbbbcccccccc")]
    public void A_new_cluster_is_paired_in_one_pass_without_moving_a_replica_or_a_master(string machines)
    {
        Resize([.. machines.Select(machine => $"{machine}")]);

        Assert.Equal(["assign", "replicate"], Converge(machines.Length / 2).Select(step => step.Split(' ')[0]));
    }

    [Fact]
    public void A_master_fails_over_if_one_machine_has_half_of_the_masters()
    {
        _nodes = [.. Parse("M M M 1 2 3").Zip("aabcba", (node, machine) => node with { Machine = $"{machine}" })];

        Assert.Equal(["promote n4"], Converge(shards: 3));
    }

    private static List<LayoutNode> Parse(string layout) =>
    [
        .. layout.Split(' ').Select((word, index) => new LayoutNode(
            $"n{index + 1}",
            $"n{index + 1}",
            word.Contains('!') ? NodeState.Down : word.Contains('~') ? NodeState.Syncing : NodeState.Up,
            IsMember: !word.Contains('-'),
            MasterId: char.IsDigit(word[0]) ? $"n{word[0]}" : null,
            Slots: word[0] == 'M' ? 100 : 0)),
    ];

    private static string Describe(LayoutStep? step) => step switch
    {
        LayoutStep.Wait wait => wait.Reason,
        LayoutStep.Assign assign => $"assign {Join(assign.Masters)}",
        LayoutStep.Replicate attach => $"replicate {string.Join(' ', attach.Pairs.Select(pair => $"{pair.Replica.Id}>{pair.Master.Id}"))}",
        LayoutStep.Detach detach => $"detach {detach.Replica.Id}",
        LayoutStep.Reshard reshard => $"reshard {Join(reshard.Masters)}",
        LayoutStep.Promote promote => $"promote {promote.Replica.Id}",
        LayoutStep.Forget forget => $"forget {Join(forget.Nodes)}",
        _ => "complete",
    };

    private static string Join(IEnumerable<LayoutNode> nodes) => string.Join(' ', nodes.Select(node => node.Id).Order());

    private void Resize(string[] machines) => _nodes =
    [
        .. _nodes.Concat(Parse(string.Join(' ', machines.Select(_ => 'E'))).Skip(_nodes.Count))
            .Select((node, index) => node with { IsMember = index < machines.Length, Machine = machines.ElementAtOrDefault(index) }),
    ];

    /// <summary>Applies steps until the plan is complete, and returns them.</summary>
    private List<string> Converge(int shards)
    {
        List<string> steps = [];
        while (LayoutPlan.Next(_nodes, shards, canReshard: true) is { } step)
        {
            steps.Add(Describe(step));
            Assert.True(steps.Count < MaxSteps && step is not LayoutStep.Wait, string.Join('\n', steps));
            Apply(step);
        }

        return steps;
    }

    private void Apply(LayoutStep step)
    {
        switch (step)
        {
            case LayoutStep.Assign or LayoutStep.Reshard:
                var masters = (step as LayoutStep.Assign)?.Masters ?? ((LayoutStep.Reshard)step).Masters;
                Assert.All(masters, node => Assert.Null(node.MasterId));
                _nodes = _nodes.ConvertAll(node => node with { Slots = masters.Contains(node) ? AllSlots / masters.Count : 0 });
                break;
            case LayoutStep.Replicate attach:
                foreach (var (replica, master) in attach.Pairs)
                {
                    Assert.Equal((0, null), (replica.Slots, master.MasterId));

                    // The replicas of a node that becomes a replica follow it to its master.
                    _nodes = _nodes.ConvertAll(
                        node => node.Id == replica.Id || node.MasterId == replica.Id ? node with { MasterId = master.Id } : node);
                }

                break;
            case LayoutStep.Detach detach:
                _nodes = _nodes.ConvertAll(node => node == detach.Replica ? node with { MasterId = null } : node);
                break;
            case LayoutStep.Promote { Replica: var successor, Master: var old }:
                _nodes = _nodes.ConvertAll(node => node == successor ? node with { MasterId = null, Slots = old.Slots }
                    : (node.MasterId ?? node.Id) == old.Id ? node with { MasterId = successor.Id, Slots = 0 }
                    : node);
                break;
            default:
                var removed = Assert.IsType<LayoutStep.Forget>(step).Nodes;
                Assert.All(removed, node => Assert.True(node is { IsMember: false, Slots: 0 }));
                _nodes.RemoveAll(removed.Contains);
                Assert.DoesNotContain(_nodes, node => removed.Any(master => master.Id == node.MasterId));
                break;
        }
    }
}
