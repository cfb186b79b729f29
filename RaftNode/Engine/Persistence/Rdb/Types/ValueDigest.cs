using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Computes a 20-byte digest of the data added to it. Equal data produces the same digest on any server.</summary>
/// <param name="computeHash">
/// A function that hashes bytes into a destination span, or <see langword="null"/> to use SHA-1 as Redis does.
/// </param>
internal sealed class ValueDigest(Action<ReadOnlySpan<byte>, Span<byte>>? computeHash = null)
{
    private readonly Action<ReadOnlySpan<byte>, Span<byte>> _computeHash = computeHash ?? ComputeSha1;
    private readonly byte[] _bytes = new byte[SHA1.HashSizeInBytes];
    private ValueDigest? _pair;

    public ReadOnlySpan<byte> Bytes => _bytes;

    public void Clear() => _bytes.AsSpan().Clear();

    /// <summary>Adds data to the digest in an order-independent way.</summary>
    public void Add(ReadOnlySpan<byte> part)
    {
        Span<byte> hash = stackalloc byte[SHA1.HashSizeInBytes];
        _computeHash(part, hash);
        for (var i = 0; i < hash.Length; i++)
        {
            _bytes[i] ^= hash[i];
        }
    }

    /// <summary>Adds data to the digest in an order-dependent way.</summary>
    public void Append(ReadOnlySpan<byte> part)
    {
        Add(part);
        Span<byte> hash = stackalloc byte[SHA1.HashSizeInBytes];
        _computeHash(_bytes, hash);
        hash.CopyTo(_bytes);
    }

    /// <summary>
    /// Adds a name-value pair and an optional tag to the digest. The order in which pairs are added doesn't affect the result.
    /// </summary>
    public void AddPair(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, ReadOnlySpan<byte> tag = default)
    {
        _pair ??= new ValueDigest(_computeHash);
        _pair.Clear();
        _pair.Append(name);
        _pair.Append(value);
        if (!tag.IsEmpty)
        {
            _pair.Add(tag);
        }

        Add(_pair.Bytes);
    }

    public override string ToString() => Convert.ToHexStringLower(_bytes);

    [SuppressMessage("Security", "CA5350", Justification = "DEBUG DIGEST must match redis-server. The hash is not used for security.")]
    private static void ComputeSha1(ReadOnlySpan<byte> bytes, Span<byte> target) => SHA1.HashData(bytes, target);
}
