using RaftNode.Server.Sessions;

namespace RaftNode.Server.Tracking;

/// <summary>A client after CLIENT TRACKING ON.</summary>
internal sealed class TrackingClient(Session session, Invalidations invalidations) : IKeyCache
{
    public Session Session { get; } = session;

    public TrackingOptions Options { get; set; } = new();

    /// <summary>The prefixes of all its requests for BCAST.</summary>
    public SortedSet<byte[]> Prefixes { get; } = new(Broadcasts.Order);

    /// <summary>The cache that the target of its REDIRECT owns, or null. That cache gets the invalidations in its place.</summary>
    public IKeyCache? SharedCache { get; set; }

    /// <summary>Whether CLIENT CACHING applies to the next command or transaction.</summary>
    public bool HasOpted { get; set; }

    /// <summary>Whether an invalidation was lost because the target of its REDIRECT is gone.</summary>
    public bool IsRedirectBroken { get; set; }

    /// <summary>Whether the keys of its current read go into the table.</summary>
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
            Forwarded.OutdateAll();
            invalidations.Add(this, keys: null);
        }
    }

    /// <summary>Queues one invalidation for some keys, if there are any.</summary>
    public void Send(byte[][] keys)
    {
        if (keys.Length > 0)
        {
            Forwarded.Outdate(keys);
            invalidations.Add(this, keys);
        }
    }
}
