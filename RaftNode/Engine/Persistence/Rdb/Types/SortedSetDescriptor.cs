using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Numbers;
using RaftNode.Store.Packed;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Implements serialization and other type-specific operations for sorted sets.</summary>
internal sealed class SortedSetDescriptor : TableDescriptor<ZsetValue>
{
    public override DataType Type => DataType.SortedSet;

    public override ReadOnlySpan<byte> Name => "zset"u8;

    public override bool SupportsBlocking => true;

    public override bool CanBeSorted => true;

    public override IReadOnlyList<RdbType> RdbTypes { get; } =
        [RdbType.SortedSet, RdbType.SortedSet2, RdbType.SortedSetListpack, RdbType.SortedSetZiplist];

    public override RdbType GetRdbType(Entry entry, ObjectStore objects, int version) =>
        entry.IsObject ? RdbType.SortedSet2 : RdbType.SortedSetListpack;

    public override void WriteElement(RdbWriter writer, IStoredTable table, Address block, bool hasTimes)
    {
        writer.WriteString(RankedSet.GetMember(block));
        writer.WriteDouble(RankedSet.GetScore(block));
    }

    public override Entry Read(RdbType type, RdbValueReader source, in RdbTarget target) => type switch
    {
        RdbType.SortedSetListpack => CreateSortedSet(source.ReadListpack(), source, target),
        RdbType.SortedSetZiplist => CreateSortedSet(source.ReadZiplist(), source, target),
        _ => ReadMembers(source, target, hasBinaryScores: type == RdbType.SortedSet2),
    };

    public override void WriteCommands(ICommandWriter requests, Entry entry, ObjectStore objects) =>
        WriteElements(requests, "ZADD"u8.ToArray(), entry, objects, (member, score) =>
        {
            requests.Write(score);
            requests.Write(member);
        });

    public override void AddToDigest(ValueDigest digest, Entry entry, ObjectStore objects)
    {
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        Span<byte> score = stackalloc byte[DoubleText.MaxBytes];
        for (var cursor = new ZsetValue(entry, objects).CreateCursor(); !cursor.IsEnd; cursor.MoveNext())
        {
            digest.AddPair(cursor.Member(scratch), score[..DoubleText.Format(cursor.Score, score)]);
        }
    }

    public override void ForEachSorted(Entry entry, ObjectStore objects, ElementAction action)
    {
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        for (var cursor = new ZsetValue(entry, objects).CreateCursor(); !cursor.IsEnd; cursor.MoveNext())
        {
            action(cursor.Member(scratch), default);
        }
    }

    protected override ReadOnlySpan<byte> GetBlock(Entry entry) => new Listpack(entry.ValueBlock).Bytes;

    private static Entry ReadMembers(RdbValueReader source, in RdbTarget target, bool hasBinaryScores)
    {
        var members = new RankedSet();
        try
        {
            for (var left = source.Reader.ReadLength(); left > 0; left--)
            {
                AddMember(source.Reader, members, hasBinaryScores);
            }
        }
        catch (RdbException)
        {
            members.Free();
            throw;
        }

        return Store(members, source, target);
    }

    private static void AddMember(RdbReader reader, RankedSet members, bool hasBinaryScores)
    {
        var member = reader.ReadString().ToArray();
        var score = hasBinaryScores ? reader.ReadDouble() : RdbScore.ReadText(reader);
        if (double.IsNaN(score))
        {
            throw reader.Error("A sorted set has a score that is not a number");
        }

        if (!members.Find(member, out var hash).IsNone)
        {
            throw reader.Error("A sorted set has a duplicate member");
        }

        members.Add(member, hash, score);
    }

    private static Entry CreateSortedSet(Listpack pairs, RdbValueReader source, in RdbTarget target)
    {
        var entry = target.SetBlock(DataType.SortedSet, DataEncoding.Listpack, pairs.Block);
        ListpackPairs.CheckSortedSet(pairs, source.Reader);
        return pairs.Count / 2 <= source.Settings.ZsetMaxListpackEntries && pairs.TotalBytes <= source.Settings.MaxPackedBytes
            ? entry
            : Store(ListpackPairs.ToRankedSet(pairs), source, target.Refresh());
    }

    private static Entry Store(RankedSet members, RdbValueReader source, in RdbTarget target)
    {
        ZsetValue.Store(target.Database, target.Lookup, target.Key, members, source.Settings);
        return target.Refresh().Lookup.Entry;
    }
}
