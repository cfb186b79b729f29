using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Transport.Connections;
using RaftNode.Telemetry.Logging;
using RaftNode.Tests.Raft.Transport.Handshakes;

namespace RaftNode.Tests.Raft.Transport.Connections;

public sealed class BackoffTests
{
    [Fact]
    public void The_wait_doubles_up_to_its_limit_and_begins_anew_at_a_new_address_and_after_success()
    {
        var settings = HandshakePair.Self(1);
        var peer = new Peer(2, settings);

        Assert.Equal([20.0, 40, 80, 160, 320, 500, 500], Enumerable.Range(0, 7).Select(_ => NextWait()));
        peer.Join(new HostAndPort("elsewhere", 1));
        Assert.Equal([20.0, 40], [NextWait(), NextWait()]);
        var context = new PeerContext(settings, Network: null!, Poller: null!, Events: null!, Log: null!);
        var dialed = new PeerConnection(context, token: 1, socket: null!, new HandshakePair().Talk().Dialer.Protocol, peer, TimeSpan.Zero);
        peer.Attach(dialed, TimeSpan.Zero);
        Assert.Equal(20, NextWait());

        double NextWait()
        {
            peer.DialLater(TimeSpan.Zero);
            return peer.DialsAt.TotalMilliseconds;
        }
    }

    [Fact]
    public void What_is_said_again_and_again_is_logged_now_and_then()
    {
        var throttle = new LogThrottle();

        Assert.True(throttle.Admits("a", TimeSpan.FromSeconds(1)));
        Assert.True(throttle.Admits("b", TimeSpan.FromSeconds(1)));
        Assert.False(throttle.Admits("a", TimeSpan.FromSeconds(10)));
        Assert.True(throttle.Admits("a", TimeSpan.FromSeconds(11)));
    }

    [Fact]
    public void However_many_different_lines_there_are_they_take_bounded_room()
    {
        var throttle = new LogThrottle();

        Assert.InRange(Enumerable.Range(0, 10_000).Count(line => throttle.Admits($"{line}", TimeSpan.Zero)), 1, 1000);
        Assert.True(throttle.Admits("later", TimeSpan.FromSeconds(20)));
    }
}
