using RaftNode.Store.Keys;
using RaftNode.Store.Packed;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>
/// Reads hashes that are encoded with per-field expiration times. Redis keeps using this encoding even after the last field TTL is removed.
/// </summary>
internal sealed class RdbHashTtlReader(RdbValueReader source)
{
    /// <summary>
    /// The maximum field expiration time, about 285,000 years from now. Times are stored as doubles, which are exact up to this value.
    /// Later times, which Valkey allows, are clamped.
    /// </summary>
    public const long MaxExpiresAt = 1L << 53;

    /// <summary>The value that Valkey writes for a field that has no expiration time.</summary>
    public const long ValkeyNoExpiry = -1;

    private readonly RdbReader _reader = source.Reader;

    /// <summary>Gets the RDB types that represent hashes with field expiration.</summary>
    public static IReadOnlyList<RdbType> FileTypes { get; } =
    [
        RdbType.HashWithTtlPreGa, RdbType.HashWithTtl, RdbType.HashListpackWithTtlPreGa,
        RdbType.HashListpackWithTtl, RdbType.ValkeyHashWithTtl,
    ];

    /// <summary>Creates an empty hash under the target key.</summary>
    public static HashValue CreateHash(RdbValueReader source, in RdbTarget target) =>
        new(target.SetBlock(DataType.Hash, DataEncoding.Listpack, Listpack.Create().Block), source.State.Objects);

    /// <summary>Adds a field to the hash. Throws if the field already exists, because a duplicate means that the data is corrupt.</summary>
    public static void Add(RdbValueReader source, HashValue hash, ReadOnlySpan<byte> field, ReadOnlySpan<byte> value)
    {
        if (!hash.Set(field, value, source.Settings))
        {
            throw source.Reader.Error("A hash has a duplicate field");
        }
    }

    public Entry Read(RdbType type, in RdbTarget target)
    {
        // The final Redis formats start with the earliest expiration time. The non-listpack format stores each time as time - earliest + 1.
        var earliest = type is RdbType.HashWithTtl or RdbType.HashListpackWithTtl ? _reader.ReadInt64() - 1 : 0;
        if (type is RdbType.HashListpackWithTtlPreGa or RdbType.HashListpackWithTtl)
        {
            return ReadTriples(source.ReadListpack(), target);
        }

        var hash = CreateHash(source, target);
        for (var left = _reader.ReadLength(); left > 0; left--)
        {
            var time = type != RdbType.ValkeyHashWithTtl && _reader.ReadLength() is > 0 and var relative
                ? earliest + (long)relative
                : 0;
            var field = _reader.ReadString().ToArray();
            Add(source, hash, field, _reader.ReadString());
            SetExpiry(
                hash,
                target,
                field,
                type != RdbType.ValkeyHashWithTtl ? time : _reader.ReadInt64() is var read && read != ValkeyNoExpiry ? read : 0);
        }

        return hash.Entry;
    }

    private Entry ReadTriples(Listpack triples, in RdbTarget target)
    {
        var hash = CreateHash(source, target);
        Span<byte> scratch = stackalloc byte[2 * PackedElement.ScratchBytes];
        try
        {
            for (var place = Listpack.First; place < triples.End;)
            {
                var value = triples.Next(place);
                var time = value < triples.End ? triples.Next(value) : value;
                if (time >= triples.End || !triples[time].IsNumber)
                {
                    throw _reader.Error("A hash listpack does not consist of field, value and expiration time triples");
                }

                var field = triples[place].Text(scratch[..PackedElement.ScratchBytes]);
                Add(source, hash, field, triples[value].Text(scratch[PackedElement.ScratchBytes..]));
                SetExpiry(hash, target, field, triples[time].Number);
                place = triples.Next(time);
            }
        }
        finally
        {
            Listpack.Free(triples.Block);
        }

        return hash.Entry;
    }

    private void SetExpiry(HashValue hash, in RdbTarget target, ReadOnlySpan<byte> field, long expiresAt)
    {
        if (expiresAt < 0)
        {
            throw _reader.Error("A hash field has an invalid expiration time");
        }

        if (expiresAt > 0)
        {
            hash.SetExpiry(target.Database, field, Math.Min(expiresAt, MaxExpiresAt));
        }
    }
}
