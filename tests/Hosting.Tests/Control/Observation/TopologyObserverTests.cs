using Hosting.Tests.Control.Lifecycle;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Observation;
using TestServers;

namespace Hosting.Tests.Control.Observation;

public sealed class TopologyObserverTests
{
    private static readonly RedisEndpoint First = new("127.0.0.1", 1);
    private static readonly RedisEndpoint Second = new("127.0.0.1", 2);
    private static readonly CancellationToken None = CancellationToken.None;

    private readonly List<TaskCompletionSource<TopologyDescription>> _polls = [];

    [Fact]
    public async Task A_slow_poll_does_not_restore_the_previous_master()
    {
        List<RedisEndpoint> recorded = [];
        await using var observer =
            new FakeAdministrator(BeginPoll).CreateObserver(TimeProvider.System, now => recorded.AddRange(now.Masters));

        var slow = observer.PollAsync(None);
        var quick = observer.PollAsync(None);
        _polls[1].SetResult(FakeAdministrator.Describe(Second));
        Assert.Equal([Second], (await quick).Masters);
        _polls[0].SetResult(FakeAdministrator.Describe(First));

        Assert.Equal([Second], (await slow).Masters);
        Assert.Equal([Second], observer.Description!.Masters);
        Assert.Equal([Second], recorded);
    }

    [Fact]
    public async Task Consumers_wait_until_the_topology_is_formed_and_then_share_the_polls_of_the_fastest_one()
    {
        await using var observer = new FakeAdministrator(BeginPoll).CreateObserver(TimeProvider.System);
        var early = observer.NextAsync(TimeSpan.Zero, None);
        Assert.Empty(_polls);
        _ = observer.PollAsync(None);
        _polls[0].SetResult(FakeAdministrator.Describe(First));
        Assert.Equal([First], (await early).Masters);

        var consumers = new[] { TimeSpan.FromHours(1), TimeSpan.Zero, TimeSpan.Zero }
            .Select(interval => observer.NextAsync(interval, None)).ToArray();
        Assert.Equal(2, _polls.Count);
        _polls[1].SetResult(FakeAdministrator.Describe(Second));

        Assert.All(await Task.WhenAll(consumers).WaitAsync(Eventually.DefaultDeadline), now => Assert.Equal([Second], now.Masters));
    }

    [Fact]
    public async Task Each_node_is_polled_over_one_connection_and_a_paused_node_does_not_hold_up_the_others()
    {
        await using var servers = await MasterReplicaServers.StartAsync(replicas: 1);
        var (running, paused) = (servers.DataNodes[0].Endpoint, servers.DataNodes[1].Endpoint);
        await using var observer = new TopologyObserver(() => servers.Specification.DataNodes, now => now, TimeProvider.System);
        observer.Start(servers.Specification);
        await Eventually.Is(async () => await observer.PollAsync(None) is not null && observer.Statistics.Nodes.Count == 2);
        await Eventually.Is(async () => await observer.PollNodeAsync(running, Eventually.DefaultDeadline, None) is
            { Response: NodeResponse.Replied } node && node.Info["connected_clients"] == "1");

        servers.DataNodes[1].Pause();
        try
        {
            _ = observer.PollNodeAsync(paused, Eventually.DefaultDeadline, None);
            await Eventually.Is(() => observer.GetNode(paused).Response == NodeResponse.Silent);
            Assert.True(observer.RefreshNodesAsync([paused], Eventually.DefaultDeadline, None).IsCompleted);
            await Eventually.Is(async () =>
                await observer.PollAsync(None) is not null && observer.Statistics.Nodes.Keys.SequenceEqual([running]));
            Assert.True(observer.GetNode(paused).IsMaster);
        }
        finally
        {
            servers.DataNodes[1].Resume();
        }

        await Eventually.Is(async () =>
            (await observer.PollNodeAsync(paused, Eventually.DefaultDeadline, None)).Response == NodeResponse.Replied);
    }

    [Fact]
    public async Task A_node_is_silent_as_soon_as_its_reply_is_overdue()
    {
        await using var servers = await MasterReplicaServers.StartAsync(replicas: 0);
        var (time, node) = (new ManualTime(), servers.DataNodes[0].Endpoint);
        await using var observer = new TopologyObserver(() => servers.Specification.DataNodes, now => now, time);
        observer.Start(servers.Specification);
        await Eventually.Is(async () =>
            (await observer.PollNodeAsync(node, Eventually.DefaultDeadline, None)).Response == NodeResponse.Replied);

        servers.DataNodes[0].Pause();
        try
        {
            _ = observer.PollNodeAsync(node, Eventually.DefaultDeadline, None);
            time.Advance(TimeSpan.FromMilliseconds(400));
            Assert.Equal(NodeResponse.Silent, observer.GetNode(node).Response);
        }
        finally
        {
            servers.DataNodes[0].Resume();
        }
    }

    private Task<TopologyDescription> BeginPoll()
    {
        _polls.Add(new());
        return _polls[^1].Task;
    }
}
