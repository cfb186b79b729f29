using RaftNode.Network;
using RaftNode.Server.Configuration;
using RaftNode.Server.Loop;

namespace RaftNode.Tests.Server.Loop;

public sealed class SocketWaiterTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMicroseconds(50);

    private readonly ManualTime _time = new();
    private readonly (int, Readiness)[] _ready = new (int, Readiness)[4];

    [Fact]
    public void A_lightly_loaded_server_sleeps_without_spinning()
    {
        using var poller = new SlowPoller(_time) { NextAfter = TimeSpan.FromMilliseconds(1) };
        var wait = WaitOn(poller, Limit);

        for (var request = 0; request < 10; request++)
        {
            Assert.Equal(1, wait.Wait(_ready, 100));
        }

        Assert.Equal(0, poller.Polls);
        Assert.Equal(10, poller.Sleeps);
    }

    [Fact]
    public void The_server_spins_instead_of_sleeping_while_requests_arrive_frequently()
    {
        using var poller = new SlowPoller(_time) { NextAfter = Limit / 2 };
        var wait = WaitOn(poller, Limit);

        for (var request = 0; request < 10; request++)
        {
            Assert.Equal(1, wait.Wait(_ready, 100));
        }

        Assert.Equal(1, poller.Sleeps);
    }

    [Fact]
    public void The_server_stops_spinning_after_one_unsuccessful_wait()
    {
        using var poller = new SlowPoller(_time) { NextAfter = Limit / 2 };
        var wait = WaitOn(poller, Limit);
        wait.Wait(_ready, 100);

        poller.NextAfter = TimeSpan.FromMilliseconds(1);
        wait.Wait(_ready, 100);
        var polls = poller.Polls;
        wait.Wait(_ready, 100);

        Assert.InRange(polls, 1, Limit / SlowPoller.PollTime);
        Assert.Equal(polls, poller.Polls);
    }

    [Fact]
    public void A_limit_of_zero_disables_spinning()
    {
        using var poller = new SlowPoller(_time) { NextAfter = TimeSpan.Zero };
        var wait = WaitOn(poller, TimeSpan.Zero);

        wait.Wait(_ready, 100);
        wait.Wait(_ready, 100);

        Assert.Equal(2, poller.Sleeps);
    }

    private SocketWaiter WaitOn(IPoller poller, TimeSpan limit) =>
        new(poller, new ServerSettings { BusyWaitMicroseconds = (int)limit.TotalMicroseconds }, _time);

    /// <summary>
    /// A fake poller that reports a request at a configurable interval and advances the test clock. Real sockets can't be timed this
    /// precisely.
    /// </summary>
    private sealed class SlowPoller(ManualTime time) : IPoller
    {
        public static readonly TimeSpan PollTime = TimeSpan.FromMicroseconds(1);

        private TimeSpan _waited;

        public TimeSpan NextAfter { get; set; }

        public int Polls { get; private set; }

        public int Sleeps { get; private set; }

        public int Wait(Span<(int Token, Readiness Readiness)> ready, int milliseconds)
        {
            if (milliseconds == 0)
            {
                Polls++;
                Advance(PollTime);
                return GetReadyCount();
            }

            Sleeps++;
            Advance(NextAfter - _waited);
            return GetReadyCount();
        }

        public void Add(IPollable socket, int token) => throw new NotSupportedException();

        public void Watch(IPollable socket, int token, Readiness readiness) => throw new NotSupportedException();

        public void Remove(IPollable socket, int token) => throw new NotSupportedException();

        public void Wake() => throw new NotSupportedException();

        public void Dispose()
        {
        }

        private void Advance(TimeSpan span)
        {
            _waited += span;
            time.Advance(span);
        }

        private int GetReadyCount()
        {
            if (_waited < NextAfter)
            {
                return 0;
            }

            _waited = TimeSpan.Zero;
            return 1;
        }
    }
}
