namespace RaftNode.Server.Tracking;

/// <summary>The options of CLIENT TRACKING ON.</summary>
internal sealed record TrackingOptions
{
    /// <summary>The ID of the client that gets the invalidations; 0 for the tracking client itself.</summary>
    public long Redirect { get; init; }

    /// <summary>Whether the client hears of all keys with its prefixes, read or not.</summary>
    public bool IsBroadcast { get; init; }

    public IReadOnlyList<byte[]> Prefixes { get; init; } = [];

    /// <summary>Whether a read is tracked only after CLIENT CACHING YES.</summary>
    public bool IsOptIn { get; init; }

    /// <summary>Whether CLIENT CACHING NO exempts a read.</summary>
    public bool IsOptOut { get; init; }

    /// <summary>Whether the client's own changes are not reported to it.</summary>
    public bool IsNoLoop { get; init; }
}
