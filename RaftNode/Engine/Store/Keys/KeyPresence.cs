namespace RaftNode.Store.Keys;

/// <summary>Specifies whether a key is missing, live, or expired.</summary>
internal enum KeyPresence
{
    Missing,
    Live,

    /// <summary>The key has expired but hasn't been removed yet.</summary>
    Expired,
}
