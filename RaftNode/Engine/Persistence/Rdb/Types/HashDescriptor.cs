using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Packed;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Implements serialization and other type-specific operations for hashes.</summary>
internal sealed class HashDescriptor : TableDescriptor<HashValue>
{
    /// <summary>
    /// The base time written for field expiration times. Each time is stored as <c>time - base + 1</c>, with 0 meaning no expiration, so a
    /// base of 1 stores times unchanged. The base doesn't have to be the earliest expiration time.
    /// </summary>
    private const long TimeBase = 1;

    public override DataType Type => DataType.Hash;

    public override ReadOnlySpan<byte> Name => "hash"u8;

    public override IReadOnlyList<RdbType> RdbTypes { get; } =
    [
        RdbType.Hash, RdbType.HashListpack, RdbType.HashZiplist, RdbType.HashZipmap, .. RdbHashTtlReader.FileTypes,
        .. HashTemplates.FileTypes,
    ];

    public override RdbType GetRdbType(Entry entry, ObjectStore objects, int version) => entry.Encoding switch
    {
        DataEncoding.Listpack => RdbType.HashListpack,
        DataEncoding.TableWithTtls when version >= RdbFormat.FirstValkeyVersion => RdbType.ValkeyHashWithTtl,
        DataEncoding.TableWithTtls when version >= RdbFormat.VersionWithFieldTtl => RdbType.HashWithTtl,
        _ => RdbType.Hash,
    };

    public override bool BeginTable(RdbWriter writer, IStoredTable table)
    {
        var hasTimes = table is FieldTable { HasTtls: true } && writer.Version >= RdbFormat.VersionWithFieldTtl;
        if (hasTimes && writer.Version < RdbFormat.FirstValkeyVersion)
        {
            writer.WriteInt64(TimeBase);
        }

        writer.WriteLength(table.AllocationCount);
        return hasTimes;
    }

    public override void WriteElement(RdbWriter writer, IStoredTable table, Address block, bool hasTimes)
    {
        var expiresAt = hasTimes ? ((FieldTable)table).GetExpiry(FieldTable.GetField(block)) : 0;
        var isValkey = writer.Version >= RdbFormat.FirstValkeyVersion;
        if (hasTimes && !isValkey)
        {
            writer.WriteLength(expiresAt);
        }

        writer.WriteString(FieldTable.GetField(block));
        writer.WriteString(FieldTable.GetValue(block));
        if (hasTimes && isValkey)
        {
            writer.WriteInt64(expiresAt == 0 ? RdbHashTtlReader.ValkeyNoExpiry : expiresAt);
        }
    }

    public override Entry Read(RdbType type, RdbValueReader source, in RdbTarget target) => type switch
    {
        RdbType.Hash => ReadFields(source, target),
        RdbType.HashListpack => CreateHash(source.ReadListpack(), source, target),
        RdbType.HashZiplist => CreateHash(source.ReadZiplist(), source, target),
        RdbType.HashZipmap => CreateHash(source.ReadZipmap(), source, target),
        >= RdbType.HashTemplateListpack and <= RdbType.HashTemplateStringsById => source.Templates.ReadHash(type, target),
        _ => new RdbHashTtlReader(source).Read(type, target),
    };

    public override void WriteCommands(ICommandWriter requests, Entry entry, ObjectStore objects)
    {
        WriteElements(requests, "HMSET"u8.ToArray(), entry, objects, (field, value) =>
        {
            requests.Write(field);
            requests.Write(value);
        });
        if (entry.Encoding == DataEncoding.TableWithTtls)
        {
            WriteExpirations(requests, entry, new HashValue(entry, objects));
        }
    }

    public override void AddToDigest(ValueDigest digest, Entry entry, ObjectStore objects)
    {
        var hash = new HashValue(entry, objects);
        hash.ForEach((field, value) => digest.AddPair(field, value, hash.GetExpiry(field) != 0 ? "!!hexpire!!"u8 : default));
    }

    protected override ReadOnlySpan<byte> GetBlock(Entry entry) => new Listpack(entry.ValueBlock).Bytes;

    private static void WriteExpirations(ICommandWriter requests, Entry entry, HashValue hash) => hash.ForEach((field, _) =>
    {
        if (hash.GetExpiry(field) is > 0 and var expiresAt)
        {
            Begin(requests, "HPEXPIREAT"u8, entry, 4);
            requests.Write(expiresAt);
            requests.Write("FIELDS"u8);
            requests.Write(1);
            requests.Write(field);
        }
    });

    private static Entry ReadFields(RdbValueReader source, in RdbTarget target)
    {
        var hash = RdbHashTtlReader.CreateHash(source, target);
        for (var left = source.Reader.ReadLength(); left > 0; left--)
        {
            var field = source.Reader.ReadString().ToArray();
            RdbHashTtlReader.Add(source, hash, field, source.Reader.ReadString());
        }

        return hash.Entry;
    }

    private static Entry CreateHash(Listpack pairs, RdbValueReader source, in RdbTarget target)
    {
        var entry = target.SetBlock(DataType.Hash, DataEncoding.Listpack, pairs.Block);
        ListpackPairs.CheckHash(pairs, source.Reader);
        new HashValue(entry, source.State.Objects).ConvertIfNeeded(source.Settings);
        return entry;
    }
}
