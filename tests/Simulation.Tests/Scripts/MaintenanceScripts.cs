using Simulation.Nodes;

namespace Simulation.Tests.Scripts;

/// <summary>Tests planned leadership transfers with clients that don't follow <c>MOVED</c> redirects.</summary>
public sealed class MaintenanceScripts : IDisposable
{
    private const string On = "CLIENT MAINT_NOTIFICATIONS ON";
    private const string FailingOver = @"^\$FAILING_OVER :\d+ :2 \$\[""1""\]$";
    private const string FailedOver = @"^\$FAILED_OVER :\d+ \$\[""1""\]$";

    private readonly ScriptedSimulation _script = new(nodeCount: 3);

    private string Moving => $@"^\$MOVING :\d+ :3 \${_script.Leader.ClientAddress}$";

    public void Dispose() => _script.Dispose();

    [Fact]
    public void A_subscribed_client_is_notified_of_a_leadership_transfer_and_its_requests_are_forwarded()
    {
        var old = _script.Leader;
        var client = new PushClient(_script, old, $"{On} moving-endpoint-type internal-ip");
        var other = new PushClient(_script, old, On, "CLIENT MAINT_NOTIFICATIONS OFF");

        _script.Send(old, ["RAFT.TRANSFER_LEADER"], _ => { });

        Assert.Matches(FailingOver, client.Next());
        Assert.Matches(FailedOver, client.Execute("INCR count"));
        var moving = client.Next();
        Assert.Matches(Moving, moving);
        Assert.Equal(":1", client.Next());
        Assert.StartsWith("-MOVED", other.Execute("INCR count"), StringComparison.Ordinal);

        var late = new PushClient(_script, old, On);
        Assert.Equal(moving, late.Next());
        Assert.Equal(":2", late.Execute("INCR count"));

        _script.Run(milliseconds: 3000);
        Assert.Equal(":3", new PushClient(_script, old, On).Execute("INCR count"));
    }

    [Theory]
    [InlineData("CONFIG SET raft.follower-proxy yes")]
    [InlineData("CONFIG SET raft.moving-timeout 0")]
    [InlineData($"{On} moving-endpoint-type none")]
    [InlineData("INFO replication")]
    public void A_subscribed_client_that_needs_no_new_address_gets_no_MOVING(string request)
    {
        var client = new PushClient(_script, _script.Leader, On, request);

        TransferLeadership(_script.Followers.First());

        Assert.Matches(FailingOver, client.Next());
        Assert.Matches(FailedOver, client.Next());
        Assert.Equal(":1", client.Execute("INCR count"));
    }

    [Fact]
    public void A_failed_leadership_transfer_still_sends_FAILED_OVER()
    {
        var client = new PushClient(_script, _script.Leader, On);
        var target = _script.Followers.First();
        target.Pause();

        Assert.Equal("-ERR transfer timed out", _script.Execute(_script.Leader, "RAFT.TRANSFER_LEADER", $"{target.Id}"));

        Assert.Matches(FailingOver, client.Next());
        Assert.Matches(FailedOver, client.Next());
        Assert.Equal(":1", client.Execute("INCR count"));
    }

    [Fact]
    public void A_client_that_polls_roles_is_notified_repeatedly_and_the_former_leader_delays_its_INFO_reply()
    {
        var client = new PushClient(_script, _script.Leader, "INFO replication", "INCR count");
        var subscriber = new PushClient(_script, _script.Leader, "SUBSCRIBE __Booksleeve_MasterChanged");

        TransferLeadership(_script.Followers.First());

        Assert.Equal(subscriber.Next(), subscriber.Next());
        Assert.Equal("$replica-read-only $no", client.Execute("CONFIG GET replica-read-only"));
        client.Send("INFO replication");
        _script.Run(milliseconds: 100);
        Assert.Empty(client.Unread);
        Assert.Contains("role:slave", client.Next(), StringComparison.Ordinal);
    }

    [Fact]
    public void No_forwarded_write_fails_across_several_leadership_transfers()
    {
        var client = new PushClient(_script, _script.Leader, "INFO replication", "GET count");
        var count = 0;
        foreach (var next in _script.Followers.Append(_script.Leader).ToArray())
        {
            string? outcome = null;
            _script.Send(_script.Leader, ["RAFT.TRANSFER_LEADER", $"{next.Id}"], reply => outcome = reply);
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
    public void A_client_is_redirected_to_the_leader_when_forwarding_fails()
    {
        var client = new PushClient(_script, _script.Leader, "INFO replication", "GET count");
        TransferLeadership(_script.Followers.First());
        _ = new PushClient(_script, _script.Leader, "CONFIG SET maxclients 1");

        Assert.StartsWith("-MOVED", client.Execute("INCR count"), StringComparison.Ordinal);
        _script.Run(milliseconds: 1000);
        Assert.StartsWith("-MOVED", client.Execute("INCR count"), StringComparison.Ordinal);
        Assert.Equal("closed", client.Next());
    }

    [Theory]
    [InlineData("MAYBE", "usage: CLIENT MAINT_NOTIFICATIONS ON | OFF")]
    [InlineData("ON moving-endpoint-type", "usage: CLIENT MAINT_NOTIFICATIONS ON | OFF")]
    [InlineData("ON moving-endpoint-type near", "internal-ip")]
    [InlineData("ON", "HELLO 3")]
    public void An_invalid_request_gets_an_error_with_the_correct_usage(string words, string hint) =>
        Assert.Contains(hint, _script.Execute(_script.Leader, $"CLIENT MAINT_NOTIFICATIONS {words}".Split(' ')), StringComparison.Ordinal);

    private void TransferLeadership(SimulatedNode next) =>
        Assert.Equal("+OK", _script.Execute(_script.Leader, "RAFT.TRANSFER_LEADER", $"{next.Id}"));
}
