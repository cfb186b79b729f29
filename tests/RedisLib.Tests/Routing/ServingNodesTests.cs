using RedisLib.Connections;
using RedisLib.Routing;
using RedisLib.Tests.Connections;
using TestServers;

namespace RedisLib.Tests.Routing;

public sealed class ServingNodesTests : IAsyncLifetime
{
    private readonly List<ScriptedPeer> _peers = [];
    private NodeConnection[] _nodes = [];

    private NodeConnection Master => _nodes[0];

    private NodeConnection First => _nodes[1];

    private NodeConnection Second => _nodes[2];

    private NodeConnection Stale => _nodes[3];

    /// <summary>Gets a node that is unreachable.</summary>
    private NodeConnection Dead => _nodes[4];

    private ServingNodes All => new(Master, [First, Second], [Stale]);

    public async Task InitializeAsync()
    {
        for (var i = 0; i < 4; i++)
        {
            _peers.Add(new ScriptedPeer(async session =>
            {
                await session.AcceptHelloAsync();
                await session.HoldOpenAsync();
            }));
        }

        var endpoints = _peers.Select(peer => peer.Endpoint).Append(new RedisEndpoint("127.0.0.1", FreePorts.Next()));
        _nodes = [.. endpoints.Select(endpoint =>
            new NodeConnection(new NodeConnectionOptions { Endpoint = endpoint, HeartbeatInterval = TimeSpan.FromHours(1) }))];
        await Task.WhenAll(_nodes[..4].Select(node => node.WaitUntilConnectedAsync()));
    }

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
        await Task.WhenAll(_peers.Select(peer => peer.DisposeAsync().AsTask()));
    }

    [Fact]
    public void Writes_go_only_to_the_master()
    {
        Assert.All(ChooseRepeatedly(Access.Write, All), node => Assert.Same(Master, node));
        Assert.All(ChooseRepeatedly(Access.RepeatableWrite, All), node => Assert.Same(Master, node));
        Assert.Null(Choose(Access.Write, All, avoided: Master));
        Assert.Null(Choose(Access.Write, All with { Master = Dead }));
        Assert.Null(Choose(Access.Write, All with { Master = null }));
    }

    [Fact]
    public void Reads_are_spread_over_the_replicas_in_sync() =>
        Assert.Equal([First, Second, First, Second, First, Second], ChooseRepeatedly(Access.Read, All));

    [Fact]
    public void Reads_fall_back_to_the_master_and_then_to_stale_replicas()
    {
        Assert.Same(Master, Choose(Access.Read, All, avoided: [First, Second]));
        Assert.Same(Stale, Choose(Access.Read, All, avoided: [First, Second, Master]));
        Assert.Null(Choose(Access.Read, All, avoided: [First, Second, Master, Stale]));
    }

    [Fact]
    public void Reads_are_spread_evenly_over_the_remaining_replicas_if_one_is_dead() =>
        Assert.Equal(
            [First, Second, First, Second, First, Second], ChooseRepeatedly(Access.Read, All with { Replicas = [First, Dead, Second] }));

    [Fact]
    public void Reads_from_anywhere_are_spread_over_the_master_too() =>
        Assert.Equal([First, Second, Master, First, Second, Master], ChooseRepeatedly(Access.ReadAnywhere, All));

    [Fact]
    public void The_Master_read_preference_never_uses_a_replica() => Assert.All([Access.Read, Access.ReadLatest], access =>
    {
        Assert.Same(Master, All.Choose(access, ReadPreference.Master, 0, []));
        Assert.Null(All.Choose(access, ReadPreference.Master, 0, [Master]));
        Assert.Null((All with { Master = Dead }).Choose(access, ReadPreference.Master, 0, []));
    });

    [Fact]
    public void The_PreferMaster_read_preference_uses_the_master_if_available()
    {
        Assert.Same(Master, All.Choose(Access.Read, ReadPreference.PreferMaster, 0, []));
        Assert.Same(First, (All with { Master = null }).Choose(Access.Read, ReadPreference.PreferMaster, 0, []));
    }

    [Fact]
    public void ReadLatest_uses_the_master_if_available()
    {
        Assert.All(ChooseRepeatedly(Access.ReadLatest, All), node => Assert.Same(Master, node));
        Assert.Same(First, Choose(Access.ReadLatest, All, avoided: Master));
        Assert.Same(First, Choose(Access.ReadLatest, All with { Master = Dead }));
    }

    [Fact]
    public void No_node_is_chosen_from_an_empty_set() => Assert.Null(Choose(Access.ReadAnywhere, ServingNodes.None));

    [Fact]
    public void A_miss_on_a_replica_that_may_lack_keys_is_confirmed_with_the_master_if_available()
    {
        var lacking = All with { MayReplicasLackKeys = true };

        Assert.Same(Master, lacking.MasterToConfirmMiss(First, []));
        Assert.Null(lacking.MasterToConfirmMiss(Master, []));
        Assert.Null(lacking.MasterToConfirmMiss(First, [Master]));
        Assert.Null((lacking with { Master = Dead }).MasterToConfirmMiss(First, []));
        Assert.Null(All.MasterToConfirmMiss(First, []));
    }

    private static NodeConnection? Choose(Access access, ServingNodes serving, params NodeConnection[] avoided) =>
        serving.Choose(access, ReadPreference.Replica, 0, avoided);

    private static IEnumerable<NodeConnection?> ChooseRepeatedly(Access access, ServingNodes serving) =>
        Enumerable.Range(0, 6).Select(turn => serving.Choose(access, ReadPreference.Replica, (uint)turn, []));
}
