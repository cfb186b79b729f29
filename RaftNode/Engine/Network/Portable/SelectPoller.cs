using System.Collections.Concurrent;
using System.Net.Sockets;

namespace RaftNode.Network.Portable;

/// <summary>Implements cross-platform socket polling with <c>Socket.Select</c>.</summary>
/// <remarks>
/// The cost of a select call grows with the number of sockets, so idle connections are parked. A parked connection is removed from the
/// select set and monitored with an asynchronous zero-byte receive (using completion ports on Windows and kqueue on macOS). It rejoins the
/// set when the receive completes.
/// </remarks>
internal sealed class SelectPoller : IPoller
{
    /// <summary>
    /// The number of consecutive select calls for which a connection can be idle before it is parked. Polling it this many times costs
    /// about as much as parking it.
    /// </summary>
    public const int MaxIdleSelects = 256;

    /// <summary>
    /// The socket count at or below which idle connections stay in the select set. Polling this many sockets is as fast as a thread switch.
    /// </summary>
    private const int ParkingThreshold = 128;

    private readonly Dictionary<Socket, Entry> _entries = [];
    private readonly HashSet<Entry> _selected = [];

    // A socket appears at most once in each queue.
    private readonly Queue<Entry> _ready = [];
    private readonly ConcurrentQueue<Entry> _received = [];

    private readonly List<Socket> _readable = [];
    private readonly List<Socket> _writable = [];
    private readonly List<Socket> _failed = [];
    private readonly WakeSocket _wake = new();

    /// <summary>Gets the number of sockets in the next select call.</summary>
    public int SelectedCount => _selected.Count;

    public void Add(IPollable socket, int token)
    {
        _entries.Add(GetSocket(socket), new Entry(GetSocket(socket), socket as PortableSocket));
        Watch(socket, token, Readiness.Read);
    }

    public void Watch(IPollable socket, int token, Readiness readiness)
    {
        var entry = _entries[GetSocket(socket)];
        (entry.Token, entry.Wanted) = (token, readiness);
        Refresh(entry);
    }

    public void Remove(IPollable socket, int token)
    {
        Watch(socket, token, Readiness.None);
        _entries.Remove(GetSocket(socket));
    }

    public int Wait(Span<(int Token, Readiness Readiness)> ready, int milliseconds)
    {
        // Report all sockets from the previous select before selecting again, so that busy connections can't starve the others.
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

    private static Socket GetSocket(IPollable socket) => ((IPortablePollable)socket).Socket;

    private void Refresh(Entry entry)
    {
        entry.IdleSelects = 0;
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
            else if (_entries.Count > ParkingThreshold && entry.Connection is { } connection && ++entry.IdleSelects > MaxIdleSelects)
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
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.Interrupted)
        {
            return;
        }

        if (_readable.Remove(_wake.Socket))
        {
            _wake.Reset();
        }

        // Windows reports a failed connection attempt only in the error list.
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
            entry.IdleSelects = 0;
        }
    }

    private sealed class Entry(Socket socket, PortableSocket? connection)
    {
        public Socket Socket => socket;

        /// <summary>Gets the connection, or <see langword="null"/> for a listener. Listeners always stay in the select set.</summary>
        public PortableSocket? Connection => connection;

        public int Token { get; set; }

        public Readiness Wanted { get; set; }

        /// <summary>Gets or sets the events that the last select found and that haven't been reported yet.</summary>
        public Readiness Found { get; set; }

        public int IdleSelects { get; set; }

        /// <summary>
        /// Gets or sets a value indicating whether a zero-byte receive is pending. The receive stays pending even if the socket rejoins the
        /// select set because its monitored events changed.
        /// </summary>
        public bool IsReceiving { get; set; }
    }
}
