using RaftNode.Server.Sessions;

namespace RaftNode.Server.Tracking;

/// <summary>A client's cache, as the server sees it. It is called in the middle of the command that makes the change.</summary>
internal interface IKeyCache
{
    /// <summary>A key has changed or has left the table. It is tracked again when the client reads it again.</summary>
    /// <param name="key">The key, in any database.</param>
    /// <param name="changer">The client whose command changed the key; null for expiry, eviction and a full table.</param>
    void Invalidate(ReadOnlySpan<byte> key, Session? changer);

    /// <summary>Any key may have changed, and none is tracked any more.</summary>
    void InvalidateAll();
}
