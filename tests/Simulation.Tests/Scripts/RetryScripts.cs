using RaftNode.Raft.Host.Retries;

namespace Simulation.Tests.Scripts;

/// <summary>Tests the deduplication of retried writes with <c>RAFT.ONCE</c>.</summary>
public sealed class RetryScripts
{
    /// <summary>
    /// Simulates an original request that is delayed in the network and arrives long after the client's retry has received a reply.
    /// </summary>
    [Fact]
    public void B13_a_duplicate_of_a_no_op_write_is_also_a_no_op()
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        string[] pop = ["RAFT.ONCE", "7", "1", "0", "LPOP", "list"];
        Assert.Equal("_", script.Execute(script.Leader, pop));
        script.Execute(script.Leader, "RPUSH", "list", "a");

        Assert.Equal("_", script.Execute(script.Leader, pop));

        var next = script.Followers.First();
        script.Execute(script.Leader, "RAFT.TRANSFER_LEADER", $"{next.Id}");
        script.Simulator.RunUntil(() => script.Simulator.Leader == next, "the next leader");
        Assert.Equal("_", script.Execute(next, pop));
        Assert.Equal("[$a]", script.Execute(next, "LRANGE", "list", "0", "-1"));
        script.WaitForCatchUp();
    }

    [Fact]
    public void A_retry_of_an_evicted_session_is_rejected_after_a_snapshot_and_a_restart()
    {
        var tuning = new Tuning { Retries = new RetryLimits { SessionsPerUser = 1 } };
        using var script = new ScriptedSimulation(nodeCount: 3, tuning);
        string[] increment = ["RAFT.ONCE", "7", "1", "0", "INCR", "n"];
        script.Execute(script.Leader, increment);
        script.Execute(script.Leader, "RAFT.ONCE", "8", "1", "0", "INCR", "other");
        script.WaitForCatchUp();
        var nodes = script.Simulator.Nodes.Where(node => node.IsUp).ToList();
        nodes.ForEach(node => Assert.Equal("+OK", script.Execute(node, "RAFT.SNAPSHOT")));
        nodes.ForEach(node => node.Crash(losesPower: false));
        nodes.ForEach(node => node.Restart());
        script.WaitForCatchUp();

        Assert.StartsWith("-TIMEOUT session evicted", script.Execute(script.Leader, increment), StringComparison.Ordinal);
        Assert.Equal(":2", script.Execute(script.Leader, "RAFT.ONCE", "7", "2", "1", "INCR", "n"));
    }

    [Fact]
    public void A_session_belongs_to_its_user()
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        script.Execute(script.Leader, "ACL", "SETUSER", "bob", "on", ">secret", "+@all", "~*");
        var bob = script.Connect(script.Leader);
        bob(["AUTH", "bob", "secret"]);
        string[] increment = ["RAFT.ONCE", "7", "1", "0", "INCR", "n"];

        Assert.Equal((":1", ":2", ":1"), (bob(increment), script.Execute(script.Leader, increment), bob(increment)));
        script.WaitForCatchUp();
    }
}
