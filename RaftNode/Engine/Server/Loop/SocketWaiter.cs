using RaftNode.Network;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Loop;

/// <summary>Waits for socket events, and busy-waits briefly before sleeping while requests arrive in quick succession.</summary>
/// <remarks>
/// Putting a thread to sleep and waking it costs more than executing a small request, especially in a virtual machine, and part of that
/// cost falls on the client. A lightly loaded server sleeps immediately.
/// </remarks>
internal sealed class SocketWaiter(IPoller poller, ServerSettings settings, TimeProvider time)
{
    private bool _isBusy;

    /// <summary>Waits until a socket is ready or the timeout expires.</summary>
    /// <param name="ready">Receives the token and readiness of each ready socket.</param>
    /// <param name="milliseconds">The timeout, or 0 to return immediately.</param>
    /// <returns>The number of ready sockets.</returns>
    public int Wait(Span<(int Token, Readiness Readiness)> ready, int milliseconds)
    {
        var limit = TimeSpan.FromMicroseconds(settings.BusyWaitMicroseconds);
        if (milliseconds == 0 || limit == TimeSpan.Zero)
        {
            return poller.Wait(ready, milliseconds);
        }

        var start = time.GetTimestamp();
        var count = _isBusy ? BusyWait(ready, start, limit) : 0;
        if (count == 0)
        {
            count = poller.Wait(ready, milliseconds);
        }

        // If this wait took longer than the busy-wait limit, the next wait sleeps without polling.
        _isBusy = time.GetElapsedTime(start) <= limit;
        return count;
    }

    /// <summary>Interrupts the wait. This method is thread-safe.</summary>
    public void Wake() => poller.Wake();

    private int BusyWait(Span<(int Token, Readiness Readiness)> ready, long start, TimeSpan limit)
    {
        int count;
        do
        {
            count = poller.Wait(ready, 0);
        }
        while (count == 0 && time.GetElapsedTime(start) < limit);
        return count;
    }
}
