using RedisTopologies.Hosting.Network.Relay;

namespace RedisTopologies.Hosting.Network.Faults;

/// <summary>Applies the active faults to one relayed connection to a node.</summary>
internal sealed class FaultConnection : IDisposable
{
    /// <summary>The size of the buffer into which the bytes on a silent connection are read.</summary>
    private const int DiscardBytes = 4096;

    private readonly Func<Task<Link>> _identify;
    private volatile ActiveFault[] _onRequests = [];
    private volatile ActiveFault[] _onReplies = [];
    private volatile TaskCompletionSource? _silenceEnded;
    private ActiveFault? _droppingReply;

    /// <summary>Initializes a new instance. The caller isn't identified until a fault requires it, because the lookup takes time.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="port">The port that accepted the connection.</param>
    /// <param name="identify">Determines the link from the caller to the node.</param>
    public FaultConnection(RelayConnection connection, AnnouncedPort port, Func<Task<Link>> identify)
    {
        (Connection, Port, _identify) = (connection, port, identify);
        connection.Requests.AddTap(InspectRequest);
        connection.Replies.AddTap(chunk => InspectReply(chunk));
    }

    public RelayConnection Connection { get; }

    public AnnouncedPort Port { get; }

    /// <summary>Gets the link from the caller to the node, or null if the caller hasn't been identified.</summary>
    public Link? Requests { get; private set; }

    /// <summary>Gets the connection that the caller opened, which differs if it passes through another relay first.</summary>
    public required RelayConnection Origin { get; init; }

    public bool IsClient => Requests is { From: null } && !Port.IsForPeers;

    public bool IsRefused => IsClient && Array.Exists(_onRequests, active => active.Fault is ClientFault.Refusal);

    public bool IsSilent => _silenceEnded is not null;

    /// <summary>Gets a value indicating whether the caller's packets are dropped, in which case the relay can't see it close.</summary>
    public bool DropsPackets { get; private set; }

    /// <summary>Gets a value indicating whether the silent connection was reset in place of a TCP keepalive.</summary>
    public bool HasEmulatedKeepAlive { get; private set; }

    /// <summary>Gets or sets a value indicating whether the relay decrypts the connection.</summary>
    public bool IsDecrypted { get; set; }

    /// <summary>Returns whether a fault needs to read the requests, but they are encrypted.</summary>
    /// <param name="decryptsClients">Whether such a fault is about to be injected for any client.</param>
    public bool NeedsDecryption(bool decryptsClients) => Port.IsTls && !IsDecrypted
        && ((decryptsClients && IsClient) || Array.Exists(_onRequests, active => active.Fault is NetworkFault.DropReply));

    /// <summary>Identifies the caller, unless it's already known. If the lookup fails, the next call tries again.</summary>
    public async Task IdentifyAsync() => Requests ??= await _identify().ConfigureAwait(false);

    /// <summary>Updates the rules of both directions. A connection whose caller hasn't been identified is left unchanged.</summary>
    public void Apply(IReadOnlyList<ActiveFault> faults)
    {
        if (Requests is not { } requests)
        {
            return;
        }

        var replies = requests.Reversed;
        _onRequests = [.. faults.Where(active => active.Fault.Affects(requests))];
        _onReplies = [.. faults.Where(active => active.Fault.Affects(replies))];
        Connection.Requests.Rule = NetworkFault.GetRule(faults.Select(active => active.Fault), requests);
        Connection.Replies.Rule = NetworkFault.GetRule(faults.Select(active => active.Fault), replies);
        if (!faults.Any(active => active.Fault is ClientFault.Silence))
        {
            _silenceEnded?.TrySetResult();
        }
    }

    /// <summary>Applies the effect that a new fault has on a connection that's already open.</summary>
    public void OnInjected(NetworkFault fault)
    {
        if (!IsClient || fault is not ClientFault { ClosesConnections: true })
        {
            return;
        }

        if (fault is ClientFault.Silence)
        {
            DropsPackets = Origin.TryDropPackets();
            _silenceEnded ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        Connection.Close();
    }

    /// <summary>Keeps the caller's side of a silent connection open until the fault ends, and then resets it.</summary>
    public async Task StaySilentAsync(TimeProvider time)
    {
        if (_silenceEnded is not { } ended)
        {
            return;
        }

        using var keepAlive = new CancellationTokenSource(
            DropsPackets ? Timeout.InfiniteTimeSpan : ClientFault.Silence.KeepAliveTime, time);
        var discarding = DiscardAsync();
        await Task.WhenAny(discarding, ended.Task).ConfigureAwait(false);
        HasEmulatedKeepAlive = keepAlive.IsCancellationRequested;
        await keepAlive.CancelAsync().ConfigureAwait(false);
        await discarding.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Connection.Reset();

        async Task DiscardAsync()
        {
            // TCP sends no keepalives while it's waiting for data to be acknowledged.
            for (var buffer = new byte[DiscardBytes]; await Connection.DiscardAsync(buffer, keepAlive.Token).ConfigureAwait(false);)
            {
                keepAlive.CancelAfter(Timeout.InfiniteTimeSpan);
            }
        }
    }

    public void Dispose() => Interlocked.Exchange(ref _droppingReply, null)?.OnReplyMissed();

    private bool InspectRequest(Span<byte> chunk)
    {
        foreach (var active in _onRequests)
        {
            active.Fault.Alter(chunk);

            // A connection is reset at its first dropped reply, so it can't count twice.
            if ((_droppingReply is null || active.Fault is not NetworkFault.DropReply) && active.Observe(chunk))
            {
                Volatile.Write(ref _droppingReply, active);
            }
        }

        return true;
    }

    private bool InspectReply(ReadOnlySpan<byte> chunk)
    {
        if (Volatile.Read(ref _droppingReply) is not null && Interlocked.Exchange(ref _droppingReply, null) is { } dropping)
        {
            _onRequests = [];
            dropping.OnReplyDropped(chunk.Length);
            return false;
        }

        foreach (var active in _onReplies)
        {
            active.Observe(chunk);
        }

        return true;
    }
}
