namespace Simulation.Tests.Scripts;

/// <summary>Tests <c>CLIENT TRACKING</c> in a Raft group.</summary>
public sealed class TrackingScripts : IDisposable
{
    private const string On = "CLIENT TRACKING ON";
    private const string InvalidateKey = "$invalidate [$key]";
    private const string InvalidateAll = "$invalidate _";

    private readonly ScriptedSimulation _script = new(nodeCount: 3, new Tuning { IsProxy = true });

    public void Dispose() => _script.Dispose();

    [Theory]
    [InlineData(On)]
    [InlineData($"{On} BCAST PREFIX k")]
    public void Every_node_sends_invalidations_before_and_after_a_leader_change(string request)
    {
        var clients = _script.Followers.Append(_script.Leader).Select(node => new PushClient(_script, node, request, "GET key")).ToList();
        Write("SET key 1");
        Assert.All(clients, client => Assert.Equal((InvalidateKey, "$1"), (client.Next(), client.Execute("GET key"))));

        Write("RAFT.TRANSFER_LEADER");
        Write("SET key 2 PX 500");

        Assert.All(clients, client => Assert.Equal((InvalidateKey, "$2"), (client.Next(), client.Execute("GET key"))));
        Assert.All(clients, client => Assert.Equal((InvalidateKey, "_"), (client.Next(), client.Execute("GET key"))));
    }

    [Fact]
    public void A_leader_holds_an_invalidation_until_the_change_is_committed()
    {
        var client = new PushClient(_script, _script.Leader, On, "GET key");
        _script.Isolate(_script.Leader);
        _script.Send(_script.Leader, ["SET", "key", "1"], _ => { });
        _script.Run(milliseconds: 50);
        Assert.Empty(client.Unread);

        _script.Simulator.Network.Heal();

        Assert.Equal(InvalidateKey, client.Next());
    }

    [Fact]
    public void A_deposed_leader_that_reloads_invalidates_all_keys()
    {
        var old = _script.Leader;
        var client = new PushClient(_script, old, On, "GET key");
        _script.Isolate(old);
        _script.Send(old, ["SET", "other", "lost"], _ => { });
        _script.Simulator.RunUntil(() => _script.Simulator.Leader is { } leader && leader != old, "another leader");

        _script.Simulator.Network.Heal();

        Assert.Equal(InvalidateAll, client.Next());
    }

    [Fact]
    public void A_follower_that_loads_a_snapshot_invalidates_all_keys()
    {
        var follower = _script.Followers.First();
        var client = new PushClient(_script, follower, On, "GET key");
        _script.Isolate(follower);
        for (var i = 0; i < 3; i++)
        {
            Write("SET key 1");
            Write("RAFT.SNAPSHOT");
        }

        Assert.Empty(client.Unread);
        _script.Simulator.Network.Heal();
        _script.WaitForCatchUp();

        Assert.Equal((InvalidateAll, "$1"), (client.Next(), client.Execute("GET key")));
    }

    [Fact]
    public void A_node_invalidates_all_keys_when_it_is_partitioned_but_not_when_it_is_idle()
    {
        var client = new PushClient(_script, _script.Followers.First(), On, "GET key");
        _script.Run(milliseconds: 3000);
        Assert.Empty(client.Unread);

        _script.Isolate(_script.Followers.First());

        Assert.Equal(InvalidateAll, client.Next());
    }

    [Fact]
    public void An_invalidation_that_overtakes_a_forwarded_reply_is_repeated_after_the_reply()
    {
        var client = new PushClient(_script, _script.Followers.First(), On, "RAFT.READS LINEARIZABLE");
        client.Send("BLPOP list 0");
        client.Send("GET key");
        _script.Run(milliseconds: 50);
        Write("SET key 1");
        Assert.Equal(InvalidateKey, client.Next());

        Write("RPUSH list a");

        Assert.Equal(("[$list $a]", "$1", InvalidateKey), (client.Next(), client.Next(), client.Next()));
    }

    [Fact]
    public void A_forwarded_write_is_invalidated_before_the_next_reply()
    {
        var client = new PushClient(_script, _script.Followers.Last(), On, "SET key 1", "GET key");

        client.Send("SET key 2");
        client.Send("PING");

        Assert.Equal(("+OK", InvalidateKey, "+PONG"), (client.Next(), client.Next(), client.Next()));
    }

    private void Write(string line) => Assert.DoesNotMatch("^-", _script.Execute(_script.Leader, line.Split(' ')));
}
