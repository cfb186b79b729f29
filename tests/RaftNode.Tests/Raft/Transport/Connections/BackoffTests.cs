using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Transport.Connections;
using RaftNode.Telemetry.Logging;
using RaftNode.Tests.Raft.Transport.Handshakes;

namespace RaftNode.Tests.Raft.Transport.Connections;

public sealed class BackoffTests
{
    [Fact]
    public void The_backoff_doubles_up_to_a_limit_and_resets_after_success_or_an_address_change()
    {
        var settings = HandshakePair.CreateSettings(1);
        var peer = new Peer(2, settings);

        Assert.Equal([20.0, 40, 80, 160, 320, 500, 500], Enumerable.Range(0, 7).Select(_ => NextWait()));
        peer.Join(new HostAndPort("elsewhere", 1));
        Assert.Equal([20.0, 40], [NextWait(), NextWait()]);
        var context = new PeerContext(settings, Network: null!, Poller: null!, Events: null!, Log: null!);
        var dialed = new PeerConnection(
            context, token: 1, socket: null!, new HandshakePair().Exchange().Dialer.Protocol, peer, TimeSpan.Zero);
        peer.Attach(dialed, TimeSpan.Zero);
        Assert.Equal(20, NextWait());

        double NextWait()
        {
            peer.DialLater(TimeSpan.Zero);
            return peer.NextDialAt.TotalMilliseconds;
        }
    }

    [Fact]
    public void Repeated_log_messages_are_throttled()
    {
        var throttle = new LogThrottle();

        Assert.True(throttle.ShouldLog("a", TimeSpan.FromSeconds(1)));
        Assert.True(throttle.ShouldLog("b", TimeSpan.FromSeconds(1)));
        Assert.False(throttle.ShouldLog("a", TimeSpan.FromSeconds(10)));
        Assert.True(throttle.ShouldLog("a", TimeSpan.FromSeconds(11)));
    }

    [Fact]
    public void The_log_throttle_tracks_a_bounded_number_of_messages()
    {
        var throttle = new LogThrottle();

        Assert.InRange(Enumerable.Range(0, 10_000).Count(line => throttle.ShouldLog($"{line}", TimeSpan.Zero)), 1, 1000);
        Assert.True(throttle.ShouldLog("later", TimeSpan.FromSeconds(20)));
    }
}
