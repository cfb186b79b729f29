namespace RaftNode.Network.Tls;

/// <summary>
/// Makes a <see cref="TlsSocket"/> look like any other to its owner. It drives the handshake and reports the socket once at its end.
/// It also reports decrypted bytes that are left over, which the system cannot.
/// </summary>
internal sealed class TlsPoller(IPoller inner) : IPoller
{
    /// <summary>The steps of handshakes in one wait. A step takes about a millisecond, in which no client is served.</summary>
    private const int MaxSteps = 4;

    private readonly Dictionary<int, Entry> _entries = [];

    // Each queue has an entry at most once.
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
        tls.LeftUnread = () => Refresh(entry);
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
            (entry.Wanted, entry.AwaitsStep, tls.LeftUnread) = (Readiness.None, false, null);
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

        // Half of the room is kept for the reports that are added here.
        var count = inner.Wait(ready[..(ready.Length / 2)], _steps.Count + _unread.Count > 0 ? 0 : milliseconds);
        count = QueueSteps(ready[..count]);
        count += TakeSteps(ready[count..]);
        return AddUnread(ready, count);
    }

    public void Wake() => inner.Wake();

    public void Dispose() => inner.Dispose();

    /// <summary>Takes the reports about handshakes out, and returns the number of the others.</summary>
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
                // The queue is long. Further reports would crowd out those of established connections.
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

    /// <summary>Continues some handshakes, and reports those that end.</summary>
    private int TakeSteps(Span<(int Token, Readiness Readiness)> ready)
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

    /// <summary>Reports the sockets with unread bytes in turns, for as long as they have any. A socket gets one report.</summary>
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
            var place = 0;
            while (ready[place].Token != entry.Token)
            {
                place++;
            }

            ready[place].Readiness |= Readiness.Read;
            count = Math.Max(count, place + 1);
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

        /// <summary>The readiness that the owner waits for.</summary>
        public Readiness Wanted { get; set; } = Readiness.Read;

        /// <summary>The readiness that the inner poller waits for.</summary>
        public Readiness Watched { get; set; } = Readiness.Read;

        public bool AwaitsStep { get; set; }

        public bool IsListedUnread { get; set; }

        public bool IsHandshaking => socket.Awaited != Readiness.None;

        public bool IsReadable => socket.HasUnread && Wanted.HasFlag(Readiness.Read);
    }
}
