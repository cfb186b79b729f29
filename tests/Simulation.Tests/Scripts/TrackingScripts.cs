namespace Simulation.Tests.Scripts;

/// <summary>Tests <c>CLIENT TRACKING</c> in a Raft group.</summary>
public sealed class TrackingScripts : IDisposable
{
    private const string On = "CLIENT TRACKING ON";
    private const string OfKey = "$invalidate [$key]";
    private const string OfAll = "$invalidate _";

    private readonly ScriptedLife _script = new(founders: 3, new Tuning { IsProxy = true });

    public void Dispose() => _script.Dispose();

    [Theory]
    [InlineData(On)]
    [InlineData($"{On} BCAST PREFIX k")]
    public void Every_member_invalidates_before_and_after_a_change_of_the_leader(string request)
    {
        var clients = _script.Followers.Append(_script.Leader).Select(node => new PushClient(_script, node, request, "GET key")).ToList();
        Write("SET key 1");
        Assert.All(clients, client => Assert.Equal((OfKey, "$1"), (client.Next(), client.Ask("GET key"))));

        Write("RAFT.TRANSFER_LEADER");
        Write("SET key 2 PX 500");

        Assert.All(clients, client => Assert.Equal((OfKey, "$2"), (client.Next(), client.Ask("GET key"))));
        Assert.All(clients, client => Assert.Equal((OfKey, "_"), (client.Next(), client.Ask("GET key"))));
    }

    [Fact]
    public void A_leader_holds_an_invalidation_until_the_change_is_committed()
    {
        var client = new PushClient(_script, _script.Leader, On, "GET key");
        _script.CutOff(_script.Leader);
        _script.Begin(_script.Leader, ["SET", "key", "1"], _ => { });
        _script.Run(milliseconds: 50);
        Assert.Empty(client.Unread);

        _script.Life.Network.Heal();

        Assert.Equal(OfKey, client.Next());
    }

    [Fact]
    public void A_deposed_leader_that_reloads_invalidates_all_keys()
    {
        var old = _script.Leader;
        var client = new PushClient(_script, old, On, "GET key");
        _script.CutOff(old);
        _script.Begin(old, ["SET", "other", "lost"], _ => { });
        _script.Life.RunUntil(() => _script.Life.Leader is { } leader && leader != old, "another leader");

        _script.Life.Network.Heal();

        Assert.Equal(OfAll, client.Next());
    }

    [Fact]
    public void A_follower_that_loads_a_snapshot_invalidates_all_keys()
    {
        var follower = _script.Followers.First();
        var client = new PushClient(_script, follower, On, "GET key");
        _script.CutOff(follower);
        for (var i = 0; i < 3; i++)
        {
            Write("SET key 1");
            Write("RAFT.SNAPSHOT");
        }

        Assert.Empty(client.Unread);
        _script.Life.Network.Heal();
        _script.Settle();

        Assert.Equal((OfAll, "$1"), (client.Next(), client.Ask("GET key")));
    }

    [Fact]
    public void A_member_invalidates_all_keys_when_it_is_cut_off_and_not_when_it_is_idle()
    {
        var client = new PushClient(_script, _script.Followers.First(), On, "GET key");
        _script.Run(milliseconds: 3000);
        Assert.Empty(client.Unread);

        _script.CutOff(_script.Followers.First());

        Assert.Equal(OfAll, client.Next());
    }

    [Fact]
    public void An_invalidation_that_overtakes_a_forwarded_reply_comes_again_behind_it()
    {
        var client = new PushClient(_script, _script.Followers.First(), On, "RAFT.READS LINEARIZABLE");
        client.Send("BLPOP list 0");
        client.Send("GET key");
        _script.Run(milliseconds: 50);
        Write("SET key 1");
        Assert.Equal(OfKey, client.Next());

        Write("RPUSH list a");

        Assert.Equal(("[$list $a]", "$1", OfKey), (client.Next(), client.Next(), client.Next()));
    }

    [Fact]
    public void A_forwarded_write_is_invalidated_before_the_next_reply()
    {
        var client = new PushClient(_script, _script.Followers.Last(), On, "SET key 1", "GET key");

        client.Send("SET key 2");
        client.Send("PING");

        Assert.Equal(("+OK", OfKey, "+PONG"), (client.Next(), client.Next(), client.Next()));
    }

    private void Write(string line) => Assert.DoesNotMatch("^-", _script.Ask(_script.Leader, line.Split(' ')));
}
