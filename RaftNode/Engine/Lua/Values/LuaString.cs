using System.Text;

namespace RaftNode.Lua.Values;

/// <summary>Represents a Lua string, which is an immutable sequence of arbitrary bytes.</summary>
internal sealed class LuaString(byte[] bytes) : IEquatable<LuaString>
{
    /// <summary>
    /// The shift that determines the sampling step of the hash function, so that at most 32 bytes of a string are hashed.
    /// </summary>
    private const int HashedBytesShift = 5;

    /// <summary>
    /// The cached hash code, or 0 if it hasn't been computed. There is no separate flag, because servers in the same process share
    /// constants and another thread could see the flag before the hash.
    /// </summary>
    private uint _hash;

    public static LuaString Empty { get; } = new([]);

    public int Length => bytes.Length;

    public ReadOnlySpan<byte> Span => bytes;

    public ReadOnlyMemory<byte> Memory => bytes;

    /// <summary>
    /// Gets the hash code, computed with the Lua 5.1 algorithm. The hash determines the order in which <c>pairs</c> traverses a table.
    /// </summary>
    public uint Hash => _hash != 0 ? _hash : _hash = ComputeHash();

    public static LuaString Of(ReadOnlySpan<byte> text) => text.IsEmpty ? Empty : new LuaString(text.ToArray());

    public static LuaString Of(string text) => new(Encoding.UTF8.GetBytes(text));

    public bool Equals(LuaString? other) => ReferenceEquals(this, other) || (other is not null && Span.SequenceEqual(other.Span));

    public override bool Equals(object? obj) => Equals(obj as LuaString);

    public override int GetHashCode() => (int)Hash;

    public override string ToString() => Encoding.UTF8.GetString(bytes);

    private uint ComputeHash()
    {
        var hash = (uint)bytes.Length;
        var step = (bytes.Length >> HashedBytesShift) + 1;
        for (var i = bytes.Length; i >= step; i -= step)
        {
            hash ^= (hash << 5) + (hash >> 2) + bytes[i - 1];
        }

        return hash;
    }
}
