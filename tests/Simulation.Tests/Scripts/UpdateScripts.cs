using RaftNode.Raft.Transport.Handshakes;

namespace Simulation.Tests.Scripts;

/// <summary>Tests rolling upgrades, during which the Raft group contains nodes that run an older release.</summary>
public sealed class UpdateScripts
{
    private const string UpdateFirst = "update all members first";

    [Fact]
    public void A_write_that_the_first_release_does_not_know_is_refused_by_each_leader_until_the_update()
    {
        var tuning = new Tuning { OldestVersion = ProtocolVersions.Oldest };
        using var script = new ScriptedLife(founders: 3, tuning);
        Assert.Equal("+OK", script.Ask(script.Leader, "SET", "text", "a"));
        Assert.EndsWith(UpdateFirst, script.Ask(script.Leader, "XADD", "events", "1-1", "field", "a"), StringComparison.Ordinal);

        var next = script.Followers.First();
        Assert.Equal("+OK", script.Ask(script.Leader, "RAFT.TRANSFER_LEADER", $"{next.Id}"));
        Assert.EndsWith(UpdateFirst, script.Ask(next, "XADD", "events", "1-1", "field", "a"), StringComparison.Ordinal);

        tuning.OldestVersion = ProtocolVersions.Newest;
        script.Run(milliseconds: 200);
        Assert.Equal("$1-1", script.Ask(next, "XADD", "events", "1-1", "field", "a"));
    }

    [Theory]
    [InlineData("HSETEX h FIELDS 1 f v")]
    [InlineData("HGETEX h PERSIST FIELDS 1 f")]
    [InlineData("HGETDEL h FIELDS 1 f")]
    [InlineData("DELIFEQ k v")]
    [InlineData("ZUNIONSTORE z 1 s AGGREGATE COUNT")]
    [InlineData("MIGRATE 127.0.0.1 0 missing 0 1")]
    public void A_command_of_Redis_8_is_rejected_until_every_node_is_upgraded(string request)
    {
        var tuning = new Tuning { OldestVersion = ProtocolVersions.Users };
        using var script = new ScriptedLife(founders: 3, tuning);
        Assert.EndsWith(UpdateFirst, script.Ask(script.Leader, request.Split(' ')), StringComparison.Ordinal);

        tuning.OldestVersion = ProtocolVersions.Newest;
        script.Run(milliseconds: 200);
        Assert.DoesNotContain("ERR", script.Ask(script.Leader, request.Split(' ')), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ACL SETUSER orders on")]
    [InlineData("REPLICAOF 127.0.0.1 0")]
    public void A_change_that_the_second_release_does_not_know_is_refused(string request)
    {
        using var script = new ScriptedLife(founders: 3, new Tuning { OldestVersion = ProtocolVersions.Chunks });

        Assert.EndsWith(UpdateFirst, script.Ask(script.Leader, request.Split(' ')), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("db=0")]
    [InlineData("(resetdbs +ping)")]
    [InlineData("+@json")]
    public void A_user_rule_that_the_third_release_cannot_parse_is_rejected_until_the_update(string rule)
    {
        var tuning = new Tuning { OldestVersion = ProtocolVersions.Users };
        using var script = new ScriptedLife(founders: 3, tuning);
        Assert.Equal("+OK", script.Ask(script.Leader, "ACL", "SETUSER", "orders", "alldbs", "+@read", "-hgetdel", "+json.get"));
        Assert.EndsWith(UpdateFirst, script.Ask(script.Leader, "ACL", "SETUSER", "orders", rule), StringComparison.Ordinal);

        tuning.OldestVersion = ProtocolVersions.Newest;
        script.Run(milliseconds: 200);
        Assert.Equal("+OK", script.Ask(script.Leader, "ACL", "SETUSER", "orders", rule));
    }
}
