using System.Net.Sockets;
using System.Runtime.Versioning;
using RaftNode.Network;
using RaftNode.Network.Portable;
using TestServers;

namespace RaftNode.Tests.Network;

/// <summary>Tests the portable poller with more connections than it keeps in its select set.</summary>
[SupportedOSPlatform("linux")]
public sealed class SelectPollerTests : IDisposable
{
    private const int Many = 200;

    private readonly SelectPoller _poller = new();
    private readonly Dictionary<int, (INetworkSocket Near, Socket Far)> _connections = [];
    private readonly (int Token, Readiness Readiness)[] _ready = new (int, Readiness)[Many / 2];

    [Fact]
    public async Task Idle_connections_leave_the_select_set_and_return_when_data_arrives()
    {
        Connect(2000);
        for (var round = 0; round < 2; round++)
        {
            Park();
            Assert.All(_connections.Values, ends => ends.Far.Send("abc"u8));

            var waiting = _connections.Keys.ToHashSet();
            await Eventually.Is(() =>
            {
                Assert.All(Poll(), one => Assert.Equal((true, 3), (waiting.Remove(one.Token), Receive(one.Token))));
                return waiting.Count == 0;
            });
        }
    }

    [Fact]
    public void Connections_that_stay_ready_do_not_starve_the_others()
    {
        Connect(Many);
        Assert.All(_connections, one => _poller.Watch(one.Value.Near, one.Key, Readiness.Write));

        Assert.Equal(Many, Poll().Union(Poll()).Count());
    }

    [Fact]
    public void A_connection_that_is_removed_after_the_select_is_not_reported()
    {
        Connect(Many);
        Assert.All(_connections, one => _poller.Watch(one.Value.Near, one.Key, Readiness.Write));
        Assert.NotEmpty(Poll());

        Assert.All(_connections, one => _poller.Remove(one.Value.Near, one.Key));

        Assert.Empty(Poll());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_parked_connection_reports_writability_and_later_a_disconnect(bool isReset)
    {
        Connect(Many);
        Park();
        var (near, far) = _connections[1];
        _poller.Watch(near, 1, Readiness.Read | Readiness.Write);
        Assert.Equal([(1, Readiness.Write)], Poll());
        _poller.Watch(near, 1, Readiness.Read);
        Park();

        far.LingerState = new LingerOption(isReset, 0);
        far.Dispose();

        await Eventually.Is(() => Poll() is [(1, Readiness.Read)]);
        Assert.Equal(0, Receive(1));
    }

    [Fact]
    public void A_parked_connection_closes_gracefully_after_its_last_reply()
    {
        Connect(Many);
        Park();
        var (near, far) = _connections[1];

        near.Send("abc"u8);
        _poller.Remove(near, 1);
        near.Dispose();

        Assert.Equal(3, far.Receive(new byte[8]));
        Assert.Equal(0, far.Receive(new byte[8]));
    }

    [Fact]
    public void Wake_after_Dispose_does_nothing()
    {
        _poller.Dispose();

        Assert.Null(Record.Exception(_poller.Wake));
    }

    public void Dispose()
    {
        foreach (var (near, far) in _connections.Values)
        {
            near.Dispose();
            far.Dispose();
        }

        _poller.Dispose();
    }

    private void Connect(int count)
    {
        for (var token = 1; token <= count; token++)
        {
            _connections[token] = PollerTests.Connect(new PortableNetwork());
            _poller.Add(_connections[token].Near, token);
        }
    }

    private void Park()
    {
        for (var i = 0; i <= SelectPoller.MaxIdleSelects; i++)
        {
            Assert.Empty(Poll());
        }

        Assert.Equal(0, _poller.SelectedCount);
    }

    private (int Token, Readiness Readiness)[] Poll() => _ready[.._poller.Wait(_ready, 0)];

    private int Receive(int token) => _connections[token].Near.Receive(new byte[8]);
}
