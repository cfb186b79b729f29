namespace RaftNode.Store.Keys;

/// <summary>Represents the result of a key lookup, whether or not the key exists.</summary>
/// <param name="Entry">The entry, or an empty entry if the key doesn't exist.</param>
/// <param name="Hash">The hash of the key.</param>
internal readonly record struct KeyLookup(Entry Entry, ulong Hash);
