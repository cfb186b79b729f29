namespace RaftNode.Server.Tracking;

/// <summary>Holds the options of CLIENT TRACKING ON.</summary>
internal sealed record TrackingOptions
{
    /// <summary>Gets the ID of the client that receives the invalidations, or 0 for the tracking client itself.</summary>
    public long Redirect { get; init; }

    /// <summary>
    /// Gets a value indicating whether the client receives invalidations for all keys that match its prefixes, even keys that it hasn't
    /// read.
    /// </summary>
    public bool IsBroadcast { get; init; }

    public IReadOnlyList<byte[]> Prefixes { get; init; } = [];

    /// <summary>Gets a value indicating whether reads are tracked only after CLIENT CACHING YES.</summary>
    public bool IsOptIn { get; init; }

    /// <summary>Gets a value indicating whether reads are tracked unless they follow CLIENT CACHING NO.</summary>
    public bool IsOptOut { get; init; }

    /// <summary>Gets a value indicating whether invalidations for the client's own changes are suppressed.</summary>
    public bool IsNoLoop { get; init; }
}
