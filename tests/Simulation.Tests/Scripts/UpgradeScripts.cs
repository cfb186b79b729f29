using RaftNode.Raft.Transport.Handshakes;

namespace Simulation.Tests.Scripts;

/// <summary>Tests rolling upgrades, during which the Raft group contains nodes that run an older release.</summary>
public sealed class UpgradeScripts
{
    private const string UpdateFirst = "update all members first";

    [Fact]
    public void Every_leader_rejects_a_write_unsupported_by_the_first_release_until_the_upgrade()
    {
        var tuning = new Tuning { OldestVersion = ProtocolVersions.Oldest };
        using var script = new ScriptedSimulation(nodeCount: 3, tuning);
        Assert.Equal("+OK", script.Execute(script.Leader, "SET", "text", "a"));
        Assert.EndsWith(UpdateFirst, script.Execute(script.Leader, "XADD", "events", "1-1", "field", "a"), StringComparison.Ordinal);

        var next = script.Followers.First();
        Assert.Equal("+OK", script.Execute(script.Leader, "RAFT.TRANSFER_LEADER", $"{next.Id}"));
        Assert.EndsWith(UpdateFirst, script.Execute(next, "XADD", "events", "1-1", "field", "a"), StringComparison.Ordinal);

        tuning.OldestVersion = ProtocolVersions.Newest;
        script.Run(milliseconds: 200);
        Assert.Equal("$1-1", script.Execute(next, "XADD", "events", "1-1", "field", "a"));
    }

    [Theory]
    [InlineData("HSETEX h FIELDS 1 f v")]
    [InlineData("HGETEX h PERSIST FIELDS 1 f")]
    [InlineData("HGETDEL h FIELDS 1 f")]
    [InlineData("DELIFEQ k v")]
    [InlineData("ZUNIONSTORE z 1 s AGGREGATE COUNT")]
    [InlineData("MIGRATE 127.0.0.1 0 missing 0 1")]
    public void A_Redis_8_command_is_rejected_until_every_node_is_upgraded(string request)
    {
        var tuning = new Tuning { OldestVersion = ProtocolVersions.Users };
        using var script = new ScriptedSimulation(nodeCount: 3, tuning);
        Assert.EndsWith(UpdateFirst, script.Execute(script.Leader, request.Split(' ')), StringComparison.Ordinal);

        tuning.OldestVersion = ProtocolVersions.Newest;
        script.Run(milliseconds: 200);
        Assert.DoesNotContain("ERR", script.Execute(script.Leader, request.Split(' ')), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ACL SETUSER orders on")]
    [InlineData("REPLICAOF 127.0.0.1 0")]
    public void A_command_unsupported_by_the_second_release_is_rejected(string request)
    {
        using var script = new ScriptedSimulation(nodeCount: 3, new Tuning { OldestVersion = ProtocolVersions.Chunks });

        Assert.EndsWith(UpdateFirst, script.Execute(script.Leader, request.Split(' ')), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("db=0")]
    [InlineData("(resetdbs +ping)")]
    [InlineData("+@json")]
    public void An_ACL_rule_that_the_third_release_cannot_parse_is_rejected_until_the_upgrade(string rule)
    {
        var tuning = new Tuning { OldestVersion = ProtocolVersions.Users };
        using var script = new ScriptedSimulation(nodeCount: 3, tuning);
        Assert.Equal("+OK", script.Execute(script.Leader, "ACL", "SETUSER", "orders", "alldbs", "+@read", "-hgetdel", "+json.get"));
        Assert.EndsWith(UpdateFirst, script.Execute(script.Leader, "ACL", "SETUSER", "orders", rule), StringComparison.Ordinal);

        tuning.OldestVersion = ProtocolVersions.Newest;
        script.Run(milliseconds: 200);
        Assert.Equal("+OK", script.Execute(script.Leader, "ACL", "SETUSER", "orders", rule));
    }
}
