using RaftNode.Server.Sessions;

namespace RaftNode.Server.Tracking;

/// <summary>Holds the state of a client that has enabled CLIENT TRACKING.</summary>
internal sealed class TrackingClient(Session session, Invalidations invalidations) : IKeyCache
{
    public Session Session { get; } = session;

    public TrackingOptions Options { get; set; } = new();

    /// <summary>Gets all prefixes that the client has registered in BCAST mode.</summary>
    public SortedSet<byte[]> Prefixes { get; } = new(Broadcasts.Order);

    /// <summary>
    /// Gets or sets the shared cache of the client's REDIRECT target, or null. If set, that cache receives the invalidations instead of
    /// this client.
    /// </summary>
    public IKeyCache? SharedCache { get; set; }

    /// <summary>Gets or sets a value indicating whether CLIENT CACHING applies to the next command or transaction.</summary>
    public bool HasOpted { get; set; }

    /// <summary>Gets or sets a value indicating whether an invalidation was lost because the REDIRECT target has disconnected.</summary>
    public bool IsRedirectBroken { get; set; }

    /// <summary>Gets a value indicating whether the keys of the client's current read are added to the tracking table.</summary>
    public bool TracksRead => !Options.IsBroadcast && (Options.IsOptIn ? HasOpted : !(Options.IsOptOut && HasOpted));

    public ForwardedKeys Forwarded { get; } = new();

    public void Invalidate(ReadOnlySpan<byte> key, Session? changer)
    {
        if (!Options.IsNoLoop || changer != Session)
        {
            Send([key.ToArray()]);
        }
    }

    public void InvalidateAll()
    {
        if (SharedCache is null)
        {
            Forwarded.MarkAllStale();
            invalidations.Add(this, keys: null);
        }
    }

    /// <summary>Queues one invalidation message for the specified keys. Does nothing if the array is empty.</summary>
    public void Send(byte[][] keys)
    {
        if (keys.Length > 0)
        {
            Forwarded.MarkStale(keys);
            invalidations.Add(this, keys);
        }
    }
}
