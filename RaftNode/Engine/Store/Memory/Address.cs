namespace RaftNode.Store.Memory;

/// <summary>Represents the address of a native memory block allocated from the <see cref="Heap"/>.</summary>
/// <param name="Value">The native pointer, or 0 for no block.</param>
internal readonly record struct Address(nint Value)
{
    public static Address None => default;

    public bool IsNone => Value == 0;

    /// <summary>
    /// Returns a span of the given length that starts at this address. The length isn't checked against the size of the block.
    /// </summary>
    public unsafe Span<byte> Span(int length) => new((void*)Value, length);

    /// <summary>Returns a reference to the value at the given byte offset from this address.</summary>
    public unsafe ref T Field<T>(int offset)
        where T : unmanaged => ref *(T*)(Value + offset);
}
