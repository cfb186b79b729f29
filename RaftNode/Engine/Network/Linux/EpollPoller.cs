using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace RaftNode.Network.Linux;

/// <summary>Implements socket polling with Linux epoll.</summary>
[SupportedOSPlatform("linux")]
internal sealed unsafe class EpollPoller : IPoller
{
    /// <summary>The maximum number of events returned by one wait. Any remaining events are returned by the next wait.</summary>
    private const int MaxEvents = 256;

    private const int WakeToken = 0;

    private readonly byte* _events = (byte*)NativeMemory.Alloc(MaxEvents, (nuint)sizeof(PollEvent));
    private readonly int _poll = Check(LinuxCalls.CreatePoll(LinuxCalls.CloseOnExec));
    private readonly int _wake = Check(LinuxCalls.CreateEvent(0, LinuxCalls.CloseOnExec | LinuxCalls.NonBlocking));
    private int _wakers;
    private bool _isClosed;

    public EpollPoller() => Control(LinuxCalls.ControlAdd, _wake, WakeToken, LinuxCalls.EventIn);

    public void Add(IPollable socket, int token) => Control(LinuxCalls.ControlAdd, socket.Descriptor, token, LinuxCalls.EventIn);

    public void Watch(IPollable socket, int token, Readiness readiness) =>
        Control(LinuxCalls.ControlModify, socket.Descriptor, token, ToEvents(readiness));

    public void Remove(IPollable socket, int token) => Control(LinuxCalls.ControlDelete, socket.Descriptor, token, 0);

    public int Wait(Span<(int Token, Readiness Readiness)> ready, int milliseconds)
    {
        var count = LinuxCalls.WaitPoll(_poll, (PollEvent*)_events, Math.Min(ready.Length, MaxEvents), milliseconds);
        if (count < 0)
        {
            return Marshal.GetLastPInvokeError() == LinuxCalls.Interrupted ? 0 : throw new Win32Exception();
        }

        var readyCount = 0;
        for (var i = 0; i < count; i++)
        {
            var pollEvent = (PollEvent*)(_events + (i * PollEvent.Size));
            if (pollEvent->Token == WakeToken)
            {
                ResetWake();
            }
            else
            {
                ready[readyCount++] = (pollEvent->Token, ToReadiness(pollEvent->Events));
            }
        }

        return readyCount;
    }

    public void Wake()
    {
        // Background work can finish after the poller is disposed. Don't write to the descriptor then, because its number may have been
        // reused.
        Interlocked.Increment(ref _wakers);
        if (!Volatile.Read(ref _isClosed))
        {
            var one = 1L;
            _ = LinuxCalls.Write(_wake, (byte*)&one, sizeof(long));
        }

        Interlocked.Decrement(ref _wakers);
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isClosed, true))
        {
            return;
        }

        SpinWait.SpinUntil(() => Volatile.Read(ref _wakers) == 0);
        _ = LinuxCalls.Close(_wake);
        _ = LinuxCalls.Close(_poll);
        NativeMemory.Free(_events);
    }

    private static int ToEvents(Readiness readiness) =>
        (readiness.HasFlag(Readiness.Read) ? LinuxCalls.EventIn : 0) | (readiness.HasFlag(Readiness.Write) ? LinuxCalls.EventOut : 0);

    private static Readiness ToReadiness(int events)
    {
        // Report errors and hangups as readable, so that the next read detects them.
        var readiness = (events & ~LinuxCalls.EventOut) != 0 ? Readiness.Read : Readiness.None;
        return (events & LinuxCalls.EventOut) != 0 ? readiness | Readiness.Write : readiness;
    }

    private static int Check(int result) => result >= 0 ? result : throw new Win32Exception();

    private void Control(int operation, int descriptor, int token, int events)
    {
        var change = new PollEvent { Events = events, Token = token };
        Check(LinuxCalls.ControlPoll(_poll, operation, descriptor, &change));
    }

    private void ResetWake()
    {
        long count;
        _ = LinuxCalls.Read(_wake, (byte*)&count, sizeof(long));
    }
}
