using Simulation.Nodes;

namespace Simulation.Tests.Scripts;

/// <summary>Tests planned leadership transfers with clients that don't follow <c>MOVED</c> redirects.</summary>
public sealed class MaintenanceScripts : IDisposable
{
    private const string On = "CLIENT MAINT_NOTIFICATIONS ON";
    private const string FailingOver = @"^\$FAILING_OVER :\d+ :2 \$\[""1""\]$";
    private const string FailedOver = @"^\$FAILED_OVER :\d+ \$\[""1""\]$";

    private readonly ScriptedLife _script = new(founders: 3);

    private string Moving => $@"^\$MOVING :\d+ :3 \${_script.Leader.ClientAddress}$";

    public void Dispose() => _script.Dispose();

    [Fact]
    public void A_listener_is_told_of_a_handover_and_forwarded_while_it_stays()
    {
        var old = _script.Leader;
        var client = new PushClient(_script, old, $"{On} moving-endpoint-type internal-ip");
        var other = new PushClient(_script, old, On, "CLIENT MAINT_NOTIFICATIONS OFF");

        _script.Begin(old, ["RAFT.TRANSFER_LEADER"], _ => { });

        Assert.Matches(FailingOver, client.Next());
        Assert.Matches(FailedOver, client.Ask("INCR count"));
        var moving = client.Next();
        Assert.Matches(Moving, moving);
        Assert.Equal(":1", client.Next());
        Assert.StartsWith("-MOVED", other.Ask("INCR count"), StringComparison.Ordinal);

        var late = new PushClient(_script, old, On);
        Assert.Equal(moving, late.Next());
        Assert.Equal(":2", late.Ask("INCR count"));

        _script.Run(milliseconds: 3000);
        Assert.Equal(":3", new PushClient(_script, old, On).Ask("INCR count"));
    }

    [Theory]
    [InlineData("CONFIG SET raft.follower-proxy yes")]
    [InlineData("CONFIG SET raft.moving-timeout 0")]
    [InlineData($"{On} moving-endpoint-type none")]
    [InlineData("INFO replication")]
    public void A_listener_without_a_use_for_an_address_gets_no_MOVING(string request)
    {
        var client = new PushClient(_script, _script.Leader, On, request);

        HandOver(_script.Followers.First());

        Assert.Matches(FailingOver, client.Next());
        Assert.Matches(FailedOver, client.Next());
        Assert.Equal(":1", client.Ask("INCR count"));
    }

    [Fact]
    public void A_handover_that_fails_is_reported_as_over()
    {
        var client = new PushClient(_script, _script.Leader, On);
        var target = _script.Followers.First();
        target.Pause();

        Assert.Equal("-ERR transfer timed out", _script.Ask(_script.Leader, "RAFT.TRANSFER_LEADER", $"{target.Id}"));

        Assert.Matches(FailingOver, client.Next());
        Assert.Matches(FailedOver, client.Next());
        Assert.Equal(":1", client.Ask("INCR count"));
    }

    [Fact]
    public void A_role_seeker_is_prompted_until_it_asks_and_hears_the_former_leader_last()
    {
        var client = new PushClient(_script, _script.Leader, "INFO replication", "INCR count");
        var subscriber = new PushClient(_script, _script.Leader, "SUBSCRIBE __Booksleeve_MasterChanged");

        HandOver(_script.Followers.First());

        Assert.Equal(subscriber.Next(), subscriber.Next());
        Assert.Equal("$replica-read-only $no", client.Ask("CONFIG GET replica-read-only"));
        client.Send("INFO replication");
        _script.Run(milliseconds: 100);
        Assert.Empty(client.Unread);
        Assert.Contains("role:slave", client.Next(), StringComparison.Ordinal);
    }

    [Fact]
    public void No_write_of_an_escorted_client_fails_through_several_handovers()
    {
        var client = new PushClient(_script, _script.Leader, "INFO replication", "GET count");
        var count = 0;
        foreach (var next in _script.Followers.Append(_script.Leader).ToArray())
        {
            string? outcome = null;
            _script.Begin(_script.Leader, ["RAFT.TRANSFER_LEADER", $"{next.Id}"], reply => outcome = reply);
            for (; outcome is null; count++)
            {
                client.Send("INCR count");
                _script.Run(milliseconds: 0.5);
            }

            _script.Run(milliseconds: 200);
        }

        Assert.Equal(Enumerable.Range(1, count).Select(number => $":{number}"), client.Unread);
    }

    [Fact]
    public void An_escorted_client_that_cannot_be_forwarded_is_sent_to_the_leader()
    {
        var client = new PushClient(_script, _script.Leader, "INFO replication", "GET count");
        HandOver(_script.Followers.First());
        _ = new PushClient(_script, _script.Leader, "CONFIG SET maxclients 1");

        Assert.StartsWith("-MOVED", client.Ask("INCR count"), StringComparison.Ordinal);
        _script.Run(milliseconds: 1000);
        Assert.StartsWith("-MOVED", client.Ask("INCR count"), StringComparison.Ordinal);
        Assert.Equal("closed", client.Next());
    }

    [Theory]
    [InlineData("MAYBE", "supports ON / OFF")]
    [InlineData("ON moving-endpoint-type", "supports ON / OFF")]
    [InlineData("ON moving-endpoint-type near", "internal-ip")]
    [InlineData("ON", "HELLO 3")]
    public void A_wrong_request_is_told_the_right_one(string words, string hint) =>
        Assert.Contains(hint, _script.Ask(_script.Leader, $"CLIENT MAINT_NOTIFICATIONS {words}".Split(' ')), StringComparison.Ordinal);

    private void HandOver(SimulatedNode next) => Assert.Equal("+OK", _script.Ask(_script.Leader, "RAFT.TRANSFER_LEADER", $"{next.Id}"));
}
