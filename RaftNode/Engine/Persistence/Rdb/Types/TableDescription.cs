using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Tables;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>A type whose values are one block while they are small, and a table when they are large.</summary>
/// <typeparam name="TValue">The values.</typeparam>
internal abstract class TableDescription<TValue> : TypeDescription, ITableDescription
    where TValue : struct, IElementValue<TValue>
{
    public override void Write(RdbWriter writer, Entry entry, ObjectStore objects, Action written)
    {
        if (!entry.IsObject)
        {
            writer.WriteString(BlockOf(entry));
            written();
            return;
        }

        var table = (IStoredTable)objects[entry.ObjectNumber];
        var hasTimes = BeginTable(writer, table);
        Blocks.ForEach(table.Scan, block =>
        {
            WriteElement(writer, table, block, hasTimes);
            written();
        });
    }

    public virtual bool BeginTable(RdbWriter writer, IStoredTable table)
    {
        writer.WriteLength(table.Pieces);
        return false;
    }

    public abstract void WriteElement(RdbWriter writer, IStoredTable table, Address block, bool hasTimes);

    /// <summary>The bytes of a small value, which are in Redis's own format already.</summary>
    protected abstract ReadOnlySpan<byte> BlockOf(Entry entry);

    /// <summary>Writes requests with some elements each.</summary>
    protected static void WriteElements(IRequestTarget requests, byte[] command, Entry entry, ObjectStore objects, ElementAction write)
    {
        var value = TValue.Of(entry, objects);
        var words = TValue.HasValues ? 2 : 1;
        var (count, left) = (value.Count, value.Count);
        value.ForEach((name, content) =>
        {
            if ((count - left) % requests.ElementsOfRequest == 0)
            {
                Begin(requests, command, entry, words * Math.Min(left, requests.ElementsOfRequest));
            }

            write(name, content);
            left--;
        });
    }
}
