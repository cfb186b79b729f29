namespace RaftNode.Store.Keys;

/// <summary>The place of a key in a database, whether or not the key is there.</summary>
/// <param name="Entry">The entry, or none.</param>
/// <param name="Hash">The hash of the key.</param>
internal readonly record struct KeyPlace(Entry Entry, ulong Hash);
