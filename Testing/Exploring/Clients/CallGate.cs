namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>Describes a call whose thread is blocked in the <see cref="CallGate"/>.</summary>
internal sealed record GatedCall(Client Client, Call Call)
{
    /// <summary>Gets the source of a value that indicates whether the call may send its command.</summary>
    public TaskCompletionSource<bool> Turn { get; } = new();
}

/// <summary>Blocks each call of an actor until its turn, before the client library writes the command.</summary>
/// <remarks>A connection's replies arrive in order, so the proxy can't reorder the commands of actors that share a connection.</remarks>
internal sealed class CallGate
{
    private readonly Lock _lock = new();
    private volatile GatedCall[] _calls = [];
    private volatile bool _isClosed;

    public bool IsClosed => _isClosed;

    /// <summary>Gets the blocked calls, in the order of their arrival.</summary>
    public IReadOnlyList<GatedCall> Calls => _calls;

    public void Close() => _isClosed = true;

    /// <summary>Blocks the calling actor's thread while the gate is closed.</summary>
    /// <exception cref="ObjectDisposedException">The actor crashed, and the run has ended.</exception>
    public void Pass(GatedCall call)
    {
        lock (_lock)
        {
            if (!_isClosed)
            {
                return;
            }

            _calls = [.. _calls, call];
        }

        // Leave the actor's context, because the scheduler isn't notified when a thread blocks.
        var actor = call.Call.Actor!;
        Actor.Exit();
        actor.CountCalls(-1);
        actor.Proxy.Wake();
        var maySend = call.Turn.Task.GetAwaiter().GetResult();
        actor.Enter();
        ObjectDisposedException.ThrowIf(!maySend, typeof(ExplorerRun));
    }

    /// <summary>Unblocks a call. Its actor counts as running immediately, although the thread takes time to wake up.</summary>
    public void Release(GatedCall call)
    {
        lock (_lock)
        {
            _calls = Array.FindAll(_calls, other => !ReferenceEquals(other, call));
        }

        call.Call.Actor!.CountCalls(1);
        call.Turn.SetResult(!call.Call.Actor.IsStopped);
    }

    /// <summary>Stops blocking new calls, and releases the blocked ones.</summary>
    /// <param name="includesStopped">Whether to also release the calls of stopped actors, which then throw.</param>
    public void Open(bool includesStopped)
    {
        lock (_lock)
        {
            _isClosed = false;
        }

        Array.ForEach(Array.FindAll(_calls, call => includesStopped || !call.Call.Actor!.IsStopped), Release);
    }
}
