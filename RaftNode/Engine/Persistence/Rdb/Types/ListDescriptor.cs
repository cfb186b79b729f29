using RaftNode.Store.Keys;
using RaftNode.Store.Packed;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Implements serialization and other type-specific operations for lists.</summary>
internal sealed class ListDescriptor : DataTypeDescriptor
{
    public override DataType Type => DataType.List;

    public override ReadOnlySpan<byte> Name => "list"u8;

    public override bool SupportsBlocking => true;

    public override bool CanBeSorted => true;

    public override IReadOnlyList<RdbType> RdbTypes { get; } =
        [RdbType.List, RdbType.ListZiplist, RdbType.ListQuicklist, RdbType.ListQuicklist2];

    public override RdbType GetRdbType(Entry entry, ObjectStore objects, int version) => RdbType.ListQuicklist2;

    /// <summary>Writes one quicklist node as a listpack.</summary>
    public static void WriteNode(RdbWriter writer, Listpack node)
    {
        writer.WriteLength((long)RdbNode.Packed);
        writer.WriteString(node.Bytes);
    }

    public override void Write(RdbWriter writer, Entry entry, ObjectStore objects, Action written)
    {
        if (!entry.IsObject)
        {
            writer.WriteLength(1);
            WriteNode(writer, new Listpack(entry.ValueBlock));
            written();
            return;
        }

        var list = (Quicklist)objects[entry.ObjectNumber];
        writer.WriteLength(list.NodeCount);
        for (var i = 0; i < list.NodeCount; i++)
        {
            WriteNode(writer, list[i]);
            written();
        }
    }

    public override Entry Read(RdbType type, RdbValueReader source, in RdbTarget target) => type switch
    {
        RdbType.List => ReadElements(source, target),
        RdbType.ListZiplist => ReadZiplists(source, target, count: 1),
        RdbType.ListQuicklist => ReadZiplists(source, target, source.Reader.ReadLength()),
        _ => ReadNodes(source, target),
    };

    public override void WriteCommands(ICommandWriter requests, Entry entry, ObjectStore objects)
    {
        var count = new ListValue(entry, objects).Count;
        var left = count;
        ForEachSorted(entry, objects, (element, _) =>
        {
            if ((count - left) % requests.MaxElementsPerCommand == 0)
            {
                Begin(requests, "RPUSH"u8, entry, (int)Math.Min(left, requests.MaxElementsPerCommand));
            }

            requests.Write(element);
            left--;
        });
    }

    public override void AddToDigest(ValueDigest digest, Entry entry, ObjectStore objects) =>
        ForEachSorted(entry, objects, (element, _) => digest.Append(element));

    public override void ForEachSorted(Entry entry, ObjectStore objects, ElementAction action)
    {
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        var list = new ListValue(entry, objects);
        for (var cursor = list.CursorAt(list.Seek(ListEnd.Left)); !cursor.IsEnd; cursor.Next())
        {
            action(cursor.Current.Text(scratch), default);
        }
    }

    private static Entry ReadElements(RdbValueReader source, in RdbTarget target)
    {
        var list = ListValue.Create(target.Database, target.Lookup, target.Key, source.State.Objects);
        for (var left = source.Reader.ReadLength(); left > 0; left--)
        {
            list.Push(ListEnd.Right, source.Reader.ReadString(), source.Settings);
        }

        return list.Entry;
    }

    private static Entry ReadZiplists(RdbValueReader source, in RdbTarget target, ulong count)
    {
        var entry = Create(target, out var list);
        for (; count > 0; count--)
        {
            Append(list, source.ReadZiplist());
        }

        new ListValue(entry, source.State.Objects).ConvertToListpack();
        return entry;
    }

    private static Entry ReadNodes(RdbValueReader source, in RdbTarget target)
    {
        var entry = Create(target, out var list);
        for (var left = source.Reader.ReadLength(); left > 0; left--)
        {
            var node = (RdbNode)source.Reader.ReadLength();
            Append(list, node switch
            {
                RdbNode.Packed => source.ReadListpack(),
                RdbNode.Plain => ReadPlainNode(source.Reader),
                _ => throw source.Reader.Error($"Unknown quicklist node type {(int)node}"),
            });
        }

        new ListValue(entry, source.State.Objects).ConvertToListpack();
        return entry;
    }

    private static Entry Create(in RdbTarget target, out Quicklist list)
    {
        list = new Quicklist();
        return target.SetObject(DataType.List, DataEncoding.Quicklist, list);
    }

    /// <summary>Appends a node to the list, or frees it if it is empty. Old Redis versions could write empty nodes.</summary>
    private static void Append(Quicklist list, Listpack node)
    {
        if (node.Count > 0)
        {
            list.Append(node);
        }
        else
        {
            Listpack.Free(node.Block);
        }
    }

    /// <summary>
    /// Reads a plain node, which holds a single large element. The element is read before the listpack is allocated, so a read error
    /// doesn't leak memory.
    /// </summary>
    private static Listpack ReadPlainNode(RdbReader reader)
    {
        var element = reader.ReadString();
        return Listpack.Create().Append(element);
    }
}
