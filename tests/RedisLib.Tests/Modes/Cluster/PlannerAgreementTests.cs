using RedisLib.Administration;
using RedisLib.Modes.Cluster;
using RedisLib.Slots;
using TestServers;

namespace RedisLib.Tests.Modes.Cluster;

/// <summary>Runs the same layouts through RedisLib's planner and the planner in the scripts of deployed clusters.</summary>
public sealed class PlannerAgreementTests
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
    public async Task Both_planners_choose_the_same_step(string layout, int shards, string expected)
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
        var steps = new[] { await PlanAsync(cluster, shards, leaving), await PlanWithScriptAsync(cluster, shards, leaving) };

        // A question mark stands for a choice between equivalent nodes.
        Assert.All(steps, step => Assert.Matches($"^{expected.Replace("?", @"n\d", StringComparison.Ordinal)}$", step));
    }

    /// <summary>All sizes are in MiB. The scripts also apply a container's limit, which RedisLib can't see.</summary>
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
    public async Task Both_planners_apply_the_same_memory_rule(string usage, long incoming, long largestKey, bool fits)
    {
        var info = string.Join('\n', usage.Split(' ').Select(field => field.Split(':'))
            .Select(field => $"{field[0]}:{long.Parse(field[1]) * Mebibyte}").Append("repl_backlog_active:1"));
        var (bytes, largest) = (incoming * Mebibyte, largestKey * Mebibyte);

        Assert.Equal(fits, new NodeUsage(default, InfoReply.Parse(info)).Fits(bytes, largest, NodeUsage.PlannedPercent));
        Assert.Equal(
            $"{fits}", await RunAsync("cluster-safeguards.sh", $"has_room {bytes} {largest} max && echo True || echo False", info));
    }

    /// <summary>The source node has version 1 of a function library. The specified query times out.</summary>
    [Theory]
    [InlineData(1, "none", "copied")]
    [InlineData(2, "none", "different code")]
    [InlineData(2, "target cluster nodes", "waiting")]
    [InlineData(2, "target info memory", "waiting")]
    [InlineData(2, "target function list", "waiting")]
    [InlineData(1, "target function list libraryname mine withcode", "waiting")]
    public async Task The_script_copies_functions_only_after_comparing_them(int targetVersion, string unanswered, string expected)
    {
        var script = $$"""
            because() { echo "$*" && return 1; }; count() { echo "$1" | wc -w; }; field() { sed -n "s/^$1://p"; }
            copy_libraries() { echo copied; }
            query() {
              case $* in
                '{{unanswered}}') ;;
                *nodes) echo id address myself,master - 0 0 1 connected 0-99 ;;
                *memory) printf 'used_memory:1\nnumber_of_libraries:1\n' ;;
                *list) printf 'library_name\nmine\n' ;;
                source*) printf 'mine\nlibrary_code\n1\n' ;;
                *) printf 'mine\nlibrary_code\n{{targetVersion}}\n' ;;
              esac
            }
            moves='1 source target'; copy_functions || true
            """;

        var output = await RunAsync("cluster-safeguards.sh", script, input: string.Empty);

        Assert.Matches($"^[^\n]*{expected}[^\n]*$", output);
    }

    private static async Task<string> RunAsync(string script, string command, string input) => (await Tool.RunAsync(
        "sh", ["-c", $". ./{script}; {command}"], Path.Combine(AppContext.BaseDirectory, "Scripts"), input + "\n")).Trim();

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

    private static async Task<string> PlanWithScriptAsync(SimulatedCluster cluster, int shards, SimulatedNode[] leaving)
    {
        var layout = string.Join('\n', cluster.Nodes.Select(node =>
            $"{node.Id} {node.Id} {(node.DownUntil is null ? "up" : "down")} {(leaving.Contains(node) ? 0 : 1)} {node.Master?.Id ?? "-"} "
            + $"{cluster.Owners.Count(owner => owner == node)} - -"));
        return (await RunAsync("cluster-plan.sh", $"plan_step {shards} 1", layout)).Split(' ') switch
        {
            ["wait", ..] => "wait",
            ["grow" or "shrink", .. var masters] => $"move {string.Join(' ', masters)}",
            var step => string.Join(' ', step.Take(3)),
        };
    }
}
