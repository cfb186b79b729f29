using RaftNode.Store.Keys;

namespace RaftNode.Store.Values;

/// <summary>Receives an element's name and its value, if it has one. The spans are valid only until the collection is modified.</summary>
internal delegate void ElementAction(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value);

/// <summary>Defines the operations that hashes, sets, and sorted sets have in common.</summary>
/// <typeparam name="TSelf">The implementing type.</typeparam>
internal interface IElementValue<TSelf>
    where TSelf : struct, IElementValue<TSelf>
{
    /// <summary>Gets the data type of the keys that hold this kind of value.</summary>
    static abstract DataType Type { get; }

    /// <summary>Gets a value indicating whether elements have associated values. Set members don't.</summary>
    static abstract bool HasValues { get; }

    int Count { get; }

    /// <summary>Creates a wrapper for the value of an entry. The entry must have the matching data type.</summary>
    static abstract TSelf From(Entry entry, ObjectStore objects);

    /// <summary>Removes an element. Returns <see langword="false"/> if the element doesn't exist.</summary>
    bool Remove(ReadOnlySpan<byte> name);

    /// <summary>Invokes an action once for each element.</summary>
    void ForEach(ElementAction action);

    /// <summary>
    /// Invokes an action for the next batch of elements and returns the next cursor. A compactly encoded value is scanned in a single call.
    /// </summary>
    ulong Scan(ulong cursor, long count, ElementAction action);

    /// <summary>Invokes an action for one element chosen uniformly at random.</summary>
    void Pick(Random random, ElementAction action);
}
