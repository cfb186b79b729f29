using RaftNode.Store.Keys;
using RaftNode.Store.Packed;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Reads hashes whose fields may expire. Redis keeps that encoding after the last expiry is gone.</summary>
internal sealed class LoadedTimes(RdbValueReader source)
{
    /// <summary>Times are held as scores are, which are exact up to here. Valkey allows later ones, 285,000 years from now.</summary>
    public const long LastTime = 1L << 53;

    /// <summary>Marks a field without an expiry.</summary>
    public const long NoTimeOfValkey = -1;

    private readonly RdbReader _reader = source.Reader;

    /// <summary>The types of files that are such hashes.</summary>
    public static IReadOnlyList<RdbType> FileTypes { get; } =
    [
        RdbType.HashOfCandidate, RdbType.HashWithTimes, RdbType.HashListpackOfCandidate,
        RdbType.HashListpackWithTimes, RdbType.HashWithTimesOfValkey,
    ];

    /// <summary>Makes a hash that is to get fields.</summary>
    public static HashValue CreateHash(RdbValueReader source, in RdbTarget target) =>
        new(target.SetBlock(DataType.Hash, DataEncoding.Listpack, Listpack.Create().Block), source.State.Objects);

    /// <summary>Adds a field that is not there yet, or the hash is damaged.</summary>
    public static void Add(RdbValueReader source, HashValue hash, ReadOnlySpan<byte> field, ReadOnlySpan<byte> value)
    {
        if (!hash.Set(field, value, source.Settings))
        {
            throw source.Reader.Problem("A hash has a field twice");
        }
    }

    public Entry Read(RdbType type, in RdbTarget target)
    {
        // The other times are relative to this one, and one more.
        var earliest = type is RdbType.HashWithTimes or RdbType.HashListpackWithTimes ? _reader.ReadInt64() - 1 : 0;
        if (type is RdbType.HashListpackOfCandidate or RdbType.HashListpackWithTimes)
        {
            return HashOf(source.ReadListpack(), target);
        }

        var hash = CreateHash(source, target);
        for (var left = _reader.ReadLength(); left > 0; left--)
        {
            var time = type != RdbType.HashWithTimesOfValkey && _reader.ReadLength() is > 0 and var relative
                ? earliest + (long)relative
                : 0;
            var field = _reader.ReadString().ToArray();
            Add(source, hash, field, _reader.ReadString());
            SetEnd(
                hash,
                target,
                field,
                type != RdbType.HashWithTimesOfValkey ? time : _reader.ReadInt64() is var read && read != NoTimeOfValkey ? read : 0);
        }

        return hash.Entry;
    }

    private Entry HashOf(Listpack triples, in RdbTarget target)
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
                    throw _reader.Problem("A listpack is not of fields, values and times");
                }

                var field = triples[place].Text(scratch[..PackedElement.ScratchBytes]);
                Add(source, hash, field, triples[value].Text(scratch[PackedElement.ScratchBytes..]));
                SetEnd(hash, target, field, triples[time].Number);
                place = triples.Next(time);
            }
        }
        finally
        {
            Listpack.Free(triples.Block);
        }

        return hash.Entry;
    }

    private void SetEnd(HashValue hash, in RdbTarget target, ReadOnlySpan<byte> field, long endsAt)
    {
        if (endsAt < 0)
        {
            throw _reader.Problem("A field of a hash ends at a time that is none");
        }

        if (endsAt > 0)
        {
            hash.SetEnd(target.Database, field, Math.Min(endsAt, LastTime));
        }
    }
}
