namespace RaftNode.Store.Keys;

/// <summary>Whether a key is in a database.</summary>
internal enum KeyPresence
{
    Missing,
    Live,

    /// <summary>The key has expired and is not removed yet.</summary>
    Expired,
}
