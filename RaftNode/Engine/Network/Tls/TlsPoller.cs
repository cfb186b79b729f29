namespace RaftNode.Network.Tls;

/// <summary>
/// Wraps a poller so that a <see cref="TlsSocket"/> can be polled like a plain socket. It drives the TLS handshake and reports the socket
/// when the handshake finishes. It also reports buffered data that the operating system's poller can't see.
/// </summary>
internal sealed class TlsPoller(IPoller inner) : IPoller
{
    /// <summary>The maximum number of handshake steps per wait. Each step blocks the event loop for about a millisecond.</summary>
    private const int MaxSteps = 4;

    private readonly Dictionary<int, Entry> _entries = [];

    // An entry appears at most once in each queue.
    private readonly Queue<Entry> _steps = [];
    private readonly Queue<Entry> _unread = [];
    private int _handshakes;

    public void Add(IPollable socket, int token)
    {
        if (socket is not TlsSocket tls)
        {
            inner.Add(socket, token);
            return;
        }

        var entry = _entries[token] = new Entry(tls, token);
        _handshakes += entry.IsHandshaking ? 1 : 0;
        tls.UnreadAvailable = () => Refresh(entry);
        inner.Add(tls.Inner, token);
        Refresh(entry);
    }

    public void Watch(IPollable socket, int token, Readiness readiness)
    {
        if (socket is not TlsSocket)
        {
            inner.Watch(socket, token, readiness);
            return;
        }

        _entries[token].Wanted = readiness;
        Refresh(_entries[token]);
    }

    public void Remove(IPollable socket, int token)
    {
        if (socket is TlsSocket tls && _entries.Remove(token, out var entry))
        {
            _handshakes -= entry.IsHandshaking ? 1 : 0;
            (entry.Wanted, entry.AwaitsStep, tls.UnreadAvailable) = (Readiness.None, false, null);
            socket = tls.Inner;
        }

        inner.Remove(socket, token);
    }

    public int Wait(Span<(int Token, Readiness Readiness)> ready, int milliseconds)
    {
        if (_handshakes == 0 && _unread.Count == 0)
        {
            return inner.Wait(ready, milliseconds);
        }

        // Reserve half of the result buffer for the handshake and buffered-data events added below.
        var count = inner.Wait(ready[..(ready.Length / 2)], _steps.Count + _unread.Count > 0 ? 0 : milliseconds);
        count = QueueSteps(ready[..count]);
        count += RunSteps(ready[count..]);
        return AddUnread(ready, count);
    }

    public void Wake() => inner.Wake();

    public void Dispose() => inner.Dispose();

    /// <summary>
    /// Removes the events of sockets that are still handshaking and queues those sockets for a handshake step. Returns the number of
    /// remaining events.
    /// </summary>
    private int QueueSteps(Span<(int Token, Readiness Readiness)> ready)
    {
        var kept = 0;
        foreach (var report in ready)
        {
            if (_entries.GetValueOrDefault(report.Token) is not { IsHandshaking: true } entry)
            {
                ready[kept++] = report;
            }
            else if (entry.AwaitsStep)
            {
                // This socket is already queued. Stop polling it so that its events don't crowd out those of established connections.
                WatchInner(entry, Readiness.None);
            }
            else
            {
                entry.AwaitsStep = true;
                _steps.Enqueue(entry);
            }
        }

        return kept;
    }

    /// <summary>Advances a limited number of queued handshakes and reports the sockets whose handshake has finished.</summary>
    private int RunSteps(Span<(int Token, Readiness Readiness)> ready)
    {
        var count = 0;
        for (var steps = 0; steps < MaxSteps && count < ready.Length && _steps.TryDequeue(out var entry); steps++)
        {
            if (!entry.AwaitsStep)
            {
                continue;
            }

            entry.AwaitsStep = false;
            entry.Socket.ContinueHandshake();
            Refresh(entry);
            if (!entry.IsHandshaking)
            {
                _handshakes--;
                ready[count++] = (entry.Token, entry.Wanted);
            }
        }

        return count;
    }

    /// <summary>
    /// Reports sockets that have buffered data as readable, in round-robin order. Each socket appears at most once in the results.
    /// </summary>
    private int AddUnread(Span<(int Token, Readiness Readiness)> ready, int count)
    {
        for (var left = _unread.Count; left > 0 && count < ready.Length; left--)
        {
            var entry = _unread.Dequeue();
            entry.IsListedUnread = entry.IsReadable;
            if (!entry.IsReadable)
            {
                continue;
            }

            _unread.Enqueue(entry);
            ready[count] = (entry.Token, Readiness.None);
            var index = 0;
            while (ready[index].Token != entry.Token)
            {
                index++;
            }

            ready[index].Readiness |= Readiness.Read;
            count = Math.Max(count, index + 1);
        }

        return count;
    }

    private void Refresh(Entry entry)
    {
        WatchInner(entry, entry.IsHandshaking ? entry.Socket.Awaited : entry.Wanted);
        if (entry is { IsReadable: true, IsListedUnread: false })
        {
            entry.IsListedUnread = true;
            _unread.Enqueue(entry);
        }
    }

    private void WatchInner(Entry entry, Readiness readiness)
    {
        if (entry.Watched != readiness)
        {
            entry.Watched = readiness;
            inner.Watch(entry.Socket.Inner, entry.Token, readiness);
        }
    }

    private sealed class Entry(TlsSocket socket, int token)
    {
        public TlsSocket Socket => socket;

        public int Token => token;

        /// <summary>Gets or sets the events that the socket's owner is waiting for.</summary>
        public Readiness Wanted { get; set; } = Readiness.Read;

        /// <summary>Gets or sets the events that are registered with the underlying poller.</summary>
        public Readiness Watched { get; set; } = Readiness.Read;

        public bool AwaitsStep { get; set; }

        public bool IsListedUnread { get; set; }

        public bool IsHandshaking => socket.Awaited != Readiness.None;

        public bool IsReadable => socket.HasUnread && Wanted.HasFlag(Readiness.Read);
    }
}
