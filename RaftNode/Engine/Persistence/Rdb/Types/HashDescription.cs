using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Packed;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Implements serialization and other type-specific operations for hashes.</summary>
internal sealed class HashDescription : TableDescription<HashValue>
{
    /// <summary>
    /// The base time written for field expiration times. Each time is stored as <c>time - base + 1</c>, with 0 meaning no expiration, so a
    /// base of 1 stores times unchanged. The base doesn't have to be the earliest expiration time.
    /// </summary>
    private const long TimeBase = 1;

    public override DataType Type => DataType.Hash;

    public override ReadOnlySpan<byte> Name => "hash"u8;

    public override IReadOnlyList<RdbType> FileTypes { get; } =
    [
        RdbType.Hash, RdbType.HashListpack, RdbType.HashZiplist, RdbType.HashZipmap, .. LoadedTimes.FileTypes, .. HashTemplates.FileTypes,
    ];

    public override RdbType FileTypeOf(Entry entry, ObjectStore objects, int version) => entry.Encoding switch
    {
        DataEncoding.Listpack => RdbType.HashListpack,
        DataEncoding.TableWithTimes when version >= RdbFormat.FirstOfValkey => RdbType.HashWithTimesOfValkey,
        DataEncoding.TableWithTimes when version >= RdbFormat.VersionWithTimes => RdbType.HashWithTimes,
        _ => RdbType.Hash,
    };

    public override bool BeginTable(RdbWriter writer, IStoredTable table)
    {
        var hasTimes = table is FieldTable { HasTimes: true } && writer.Version >= RdbFormat.VersionWithTimes;
        if (hasTimes && writer.Version < RdbFormat.FirstOfValkey)
        {
            writer.WriteInt64(TimeBase);
        }

        writer.WriteLength(table.Pieces);
        return hasTimes;
    }

    public override void WriteElement(RdbWriter writer, IStoredTable table, Address block, bool hasTimes)
    {
        var endsAt = hasTimes ? ((FieldTable)table).EndOf(FieldTable.FieldOf(block)) : 0;
        var isValkey = writer.Version >= RdbFormat.FirstOfValkey;
        if (hasTimes && !isValkey)
        {
            writer.WriteLength(endsAt);
        }

        writer.WriteString(FieldTable.FieldOf(block));
        writer.WriteString(FieldTable.ValueOf(block));
        if (hasTimes && isValkey)
        {
            writer.WriteInt64(endsAt == 0 ? LoadedTimes.NoTimeOfValkey : endsAt);
        }
    }

    public override Entry Read(RdbType type, RdbValueReader source, in RdbTarget target) => type switch
    {
        RdbType.Hash => ReadFields(source, target),
        RdbType.HashListpack => HashOf(source.ReadListpack(), source, target),
        RdbType.HashZiplist => HashOf(source.ReadZiplist(), source, target),
        RdbType.HashZipmap => HashOf(source.ReadZipmap(), source, target),
        >= RdbType.HashTemplateListpack and <= RdbType.HashTemplateStringsById => source.Templates.ReadHash(type, target),
        _ => new LoadedTimes(source).Read(type, target),
    };

    public override void WriteRequests(IRequestTarget requests, Entry entry, ObjectStore objects)
    {
        WriteElements(requests, "HMSET"u8.ToArray(), entry, objects, (field, value) =>
        {
            requests.Write(field);
            requests.Write(value);
        });
        if (entry.Encoding == DataEncoding.TableWithTimes)
        {
            WriteTimes(requests, entry, new HashValue(entry, objects));
        }
    }

    public override void AddTo(ValueDigest digest, Entry entry, ObjectStore objects)
    {
        var hash = new HashValue(entry, objects);
        hash.ForEach((field, value) => digest.AddPair(field, value, hash.EndOf(field) != 0 ? "!!hexpire!!"u8 : default));
    }

    protected override ReadOnlySpan<byte> BlockOf(Entry entry) => new Listpack(entry.ValueBlock).Bytes;

    private static void WriteTimes(IRequestTarget requests, Entry entry, HashValue hash) => hash.ForEach((field, _) =>
    {
        if (hash.EndOf(field) is > 0 and var endsAt)
        {
            Begin(requests, "HPEXPIREAT"u8, entry, 4);
            requests.Write(endsAt);
            requests.Write("FIELDS"u8);
            requests.Write(1);
            requests.Write(field);
        }
    });

    private static Entry ReadFields(RdbValueReader source, in RdbTarget target)
    {
        var hash = LoadedTimes.CreateHash(source, target);
        for (var left = source.Reader.ReadLength(); left > 0; left--)
        {
            var field = source.Reader.ReadString().ToArray();
            LoadedTimes.Add(source, hash, field, source.Reader.ReadString());
        }

        return hash.Entry;
    }

    private static Entry HashOf(Listpack pairs, RdbValueReader source, in RdbTarget target)
    {
        var entry = target.SetBlock(DataType.Hash, DataEncoding.Listpack, pairs.Block);
        LoadedPairs.CheckHash(pairs, source.Reader);
        new HashValue(entry, source.State.Objects).FitInto(source.Settings);
        return entry;
    }
}
