using System.Collections.Concurrent;
using System.Net.Sockets;

namespace RaftNode.Network.Portable;

/// <summary>Waits with the runtime's select, on any system.</summary>
/// <remarks>
/// A select takes time for every socket in it, so silent connections are parked. A receive of zero bytes leaves such a connection to the
/// runtime (completion ports on Windows, kqueue on macOS), and its completion brings the connection back into the select.
/// </remarks>
internal sealed class SelectPoller : IPoller
{
    /// <summary>The selects that a connection stays silent in before it is parked. Together they cost about as much as parking.</summary>
    public const int MaxSilentSelects = 256;

    /// <summary>Up to this many sockets none is parked: a select of them all is as quick as a hop between threads.</summary>
    private const int FewSockets = 128;

    private readonly Dictionary<Socket, Entry> _entries = [];
    private readonly HashSet<Entry> _selected = [];

    // Each queue has a socket at most once.
    private readonly Queue<Entry> _ready = [];
    private readonly ConcurrentQueue<Entry> _received = [];

    private readonly List<Socket> _readable = [];
    private readonly List<Socket> _writable = [];
    private readonly List<Socket> _failed = [];
    private readonly WakeSocket _wake = new();

    /// <summary>The number of sockets that the next select looks at.</summary>
    public int SelectedCount => _selected.Count;

    public void Add(IPollable socket, int token)
    {
        _entries.Add(SocketOf(socket), new Entry(SocketOf(socket), socket as PortableSocket));
        Watch(socket, token, Readiness.Read);
    }

    public void Watch(IPollable socket, int token, Readiness readiness)
    {
        var entry = _entries[SocketOf(socket)];
        (entry.Token, entry.Wanted) = (token, readiness);
        Refresh(entry);
    }

    public void Remove(IPollable socket, int token)
    {
        Watch(socket, token, Readiness.None);
        _entries.Remove(SocketOf(socket));
    }

    public int Wait(Span<(int Token, Readiness Readiness)> ready, int milliseconds)
    {
        // All sockets of one select are served before the next, so busy connections cannot starve the others.
        if (_ready.Count == 0)
        {
            FillLists();
            Select(milliseconds);
        }

        var count = 0;
        while (count < ready.Length && _ready.TryDequeue(out var entry))
        {
            if ((entry.Found & entry.Wanted) is var readiness and not Readiness.None)
            {
                ready[count++] = (entry.Token, readiness);
            }

            entry.Found = Readiness.None;
        }

        return count;
    }

    public void Wake() => _wake.Set();

    public void Dispose() => _wake.Dispose();

    private static Socket SocketOf(IPollable socket) => ((IPortablePollable)socket).Socket;

    private void Refresh(Entry entry)
    {
        entry.SilentSelects = 0;
        _ = entry.Wanted == Readiness.None ? _selected.Remove(entry) : _selected.Add(entry);
    }

    private void FillLists()
    {
        while (_received.TryDequeue(out var entry))
        {
            entry.IsReceiving = false;
            Refresh(entry);
        }

        _readable.Clear();
        _writable.Clear();
        _failed.Clear();
        _readable.Add(_wake.Socket);
        foreach (var entry in _selected)
        {
            if (entry.Wanted.HasFlag(Readiness.Write))
            {
                _writable.Add(entry.Socket);
                _failed.Add(entry.Socket);
            }
            else if (_entries.Count > FewSockets && entry.Connection is { } connection && ++entry.SilentSelects > MaxSilentSelects)
            {
                _ = ParkAsync(entry, connection);
                continue;
            }

            if (entry.Wanted.HasFlag(Readiness.Read))
            {
                _readable.Add(entry.Socket);
            }
        }
    }

    private async Task ParkAsync(Entry entry, PortableSocket connection)
    {
        _selected.Remove(entry);
        if (!entry.IsReceiving)
        {
            entry.IsReceiving = true;
            await connection.WaitUntilReadableAsync().ConfigureAwait(false);
            _received.Enqueue(entry);
            Wake();
        }
    }

    private void Select(int milliseconds)
    {
        try
        {
            Socket.Select(_readable, _writable, _failed, TimeSpan.FromMilliseconds(milliseconds));
        }
        catch (SocketException problem) when (problem.SocketErrorCode == SocketError.Interrupted)
        {
            return;
        }

        if (_readable.Remove(_wake.Socket))
        {
            _wake.Reset();
        }

        // Windows reports a failed attempt to connect only in the list of errors.
        Enqueue(_failed, Readiness.Write);
        Enqueue(_writable, Readiness.Write);
        Enqueue(_readable, Readiness.Read);
    }

    private void Enqueue(List<Socket> sockets, Readiness readiness)
    {
        foreach (var socket in sockets)
        {
            var entry = _entries[socket];
            if (entry.Found == Readiness.None)
            {
                _ready.Enqueue(entry);
            }

            entry.Found |= readiness;
            entry.SilentSelects = 0;
        }
    }

    private sealed class Entry(Socket socket, PortableSocket? connection)
    {
        public Socket Socket => socket;

        /// <summary>Null for a listener, which is never parked.</summary>
        public PortableSocket? Connection => connection;

        public int Token { get; set; }

        public Readiness Wanted { get; set; }

        /// <summary>The readiness that the last select found and no wait has reported yet.</summary>
        public Readiness Found { get; set; }

        public int SilentSelects { get; set; }

        /// <summary>Whether a receive of zero bytes is pending. It stays so when a change of the watch ends the parking.</summary>
        public bool IsReceiving { get; set; }
    }
}
