using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Packed;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Implements serialization and other type-specific operations for sets.</summary>
internal sealed class SetDescriptor : TableDescriptor<SetValue>
{
    private const string DuplicateMember = "A set has a duplicate member";

    public override DataType Type => DataType.Set;

    public override ReadOnlySpan<byte> Name => "set"u8;

    public override bool CanBeSorted => true;

    public override IReadOnlyList<RdbType> RdbTypes { get; } = [RdbType.Set, RdbType.SetIntset, RdbType.SetListpack];

    public override RdbType GetRdbType(Entry entry, ObjectStore objects, int version) =>
        entry.IsObject ? RdbType.Set : RdbType.SetIntset;

    public override void WriteElement(RdbWriter writer, IStoredTable table, Address block, bool hasTimes) =>
        writer.WriteString(MemberTable.GetMember(block));

    public override Entry Read(RdbType type, RdbValueReader source, in RdbTarget target) => type switch
    {
        RdbType.Set => ReadMembers(source, target),
        RdbType.SetIntset => ReadIntset(source, target),
        _ => CreateSet(source.ReadListpack(), source, target),
    };

    public override void WriteCommands(ICommandWriter requests, Entry entry, ObjectStore objects) =>
        WriteElements(requests, "SADD"u8.ToArray(), entry, objects, (member, _) => requests.Write(member));

    public override void AddToDigest(ValueDigest digest, Entry entry, ObjectStore objects) =>
        new SetValue(entry, objects).ForEach((member, _) => digest.Add(member));

    public override void ForEachSorted(Entry entry, ObjectStore objects, ElementAction action) =>
        new SetValue(entry, objects).ForEach(action);

    protected override ReadOnlySpan<byte> GetBlock(Entry entry) => new Intset(entry.ValueBlock).Bytes;

    private static Entry ReadIntset(RdbValueReader source, in RdbTarget target)
    {
        var bytes = source.Reader.ReadString();
        if (!Intset.IsValid(bytes))
        {
            throw source.Reader.Error("An intset is corrupt");
        }

        var entry = target.SetBlock(DataType.Set, DataEncoding.Intset, Intset.From(bytes).Block);
        new SetValue(entry, source.State.Objects).ConvertIfNeeded(source.Settings);
        return entry;
    }

    private static Entry ReadMembers(RdbValueReader source, in RdbTarget target)
    {
        var set = SetValue.Create(target.Database, target.Lookup, target.Key, source.State.Objects);
        for (var left = source.Reader.ReadLength(); left > 0; left--)
        {
            if (!set.Add(source.Reader.ReadString(), source.Settings))
            {
                throw source.Reader.Error(DuplicateMember);
            }
        }

        return set.Entry;
    }

    private static Entry CreateSet(Listpack members, RdbValueReader source, in RdbTarget target)
    {
        var set = SetValue.Create(target.Database, target.Lookup, target.Key, source.State.Objects);
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        var areUnique = true;
        for (var place = Listpack.First; place < members.End && areUnique; place = members.Next(place))
        {
            areUnique = set.Add(members[place].Text(scratch), source.Settings);
        }

        Listpack.Free(members.Block);
        return areUnique ? set.Entry : throw source.Reader.Error(DuplicateMember);
    }
}
