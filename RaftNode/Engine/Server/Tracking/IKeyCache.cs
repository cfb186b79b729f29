using RaftNode.Server.Sessions;

namespace RaftNode.Server.Tracking;

/// <summary>
/// Represents a client-side cache on the server. Its methods are called synchronously by the command that makes a change.
/// </summary>
internal interface IKeyCache
{
    /// <summary>
    /// Called when a key has changed or was removed from the tracking table. The key is tracked again the next time that the client reads
    /// it.
    /// </summary>
    /// <param name="key">The key, regardless of its database.</param>
    /// <param name="changer">
    /// The client that changed the key, or null if the key expired, was evicted, or was dropped because the table is full.
    /// </param>
    void Invalidate(ReadOnlySpan<byte> key, Session? changer);

    /// <summary>Called when all keys are invalidated. No keys are tracked afterward.</summary>
    void InvalidateAll();
}
