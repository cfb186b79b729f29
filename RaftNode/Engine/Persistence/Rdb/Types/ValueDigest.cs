using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Twenty bytes that stand for whatever was added to them; equal data gives equal ones on any server.</summary>
/// <param name="hashOf">Fills a target with the hash of some bytes; null for SHA-1, as Redis has it.</param>
internal sealed class ValueDigest(Action<ReadOnlySpan<byte>, Span<byte>>? hashOf = null)
{
    private readonly Action<ReadOnlySpan<byte>, Span<byte>> _hashOf = hashOf ?? HashOf;
    private readonly byte[] _bytes = new byte[SHA1.HashSizeInBytes];
    private ValueDigest? _pair;

    public ReadOnlySpan<byte> Bytes => _bytes;

    public void Clear() => _bytes.AsSpan().Clear();

    /// <summary>Adds a part whose place among the others does not matter.</summary>
    public void Add(ReadOnlySpan<byte> part)
    {
        Span<byte> hash = stackalloc byte[SHA1.HashSizeInBytes];
        _hashOf(part, hash);
        for (var i = 0; i < hash.Length; i++)
        {
            _bytes[i] ^= hash[i];
        }
    }

    /// <summary>Adds a part that comes after those before.</summary>
    public void Append(ReadOnlySpan<byte> part)
    {
        Add(part);
        Span<byte> hash = stackalloc byte[SHA1.HashSizeInBytes];
        _hashOf(_bytes, hash);
        hash.CopyTo(_bytes);
    }

    /// <summary>
    /// Adds two parts that belong together, and perhaps something about them; their place among the others does not matter.
    /// </summary>
    public void AddPair(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, ReadOnlySpan<byte> remark = default)
    {
        _pair ??= new ValueDigest(_hashOf);
        _pair.Clear();
        _pair.Append(name);
        _pair.Append(value);
        if (!remark.IsEmpty)
        {
            _pair.Add(remark);
        }

        Add(_pair.Bytes);
    }

    public override string ToString() => Convert.ToHexStringLower(_bytes);

    [SuppressMessage("Security", "CA5350", Justification = "DEBUG DIGEST is to answer what redis-server does. Nothing is protected by it.")]
    private static void HashOf(ReadOnlySpan<byte> bytes, Span<byte> target) => SHA1.HashData(bytes, target);
}
