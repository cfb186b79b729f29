using System.Text;

namespace RaftNode.Lua.Values;

/// <summary>A Lua string: an immutable sequence of any bytes.</summary>
internal sealed class LuaString(byte[] bytes) : IEquatable<LuaString>
{
    /// <summary>Limits the bytes of a long string that go into its hash.</summary>
    private const int HashedBytesShift = 5;

    /// <summary>0 until it is computed. Servers in one process share constants, and could see a separate flag before the hash.</summary>
    private uint _hash;

    public static LuaString Empty { get; } = new([]);

    public int Length => bytes.Length;

    public ReadOnlySpan<byte> Span => bytes;

    public ReadOnlyMemory<byte> Memory => bytes;

    /// <summary>The hash that Lua 5.1 takes: it decides in which order <c>pairs</c> goes through a table.</summary>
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
