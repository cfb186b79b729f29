using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Tables;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>The base class for data types that store small values in a single compact block and large values in a hash table.</summary>
/// <typeparam name="TValue">The type that represents a value.</typeparam>
internal abstract class TableDescriptor<TValue> : DataTypeDescriptor, ITableDescriptor
    where TValue : struct, IElementValue<TValue>
{
    public override void Write(RdbWriter writer, Entry entry, ObjectStore objects, Action written)
    {
        if (!entry.IsObject)
        {
            writer.WriteString(GetBlock(entry));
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
        writer.WriteLength(table.AllocationCount);
        return false;
    }

    public abstract void WriteElement(RdbWriter writer, IStoredTable table, Address block, bool hasTimes);

    /// <summary>Returns the bytes of a compactly encoded value, which are already in the format that Redis uses.</summary>
    protected abstract ReadOnlySpan<byte> GetBlock(Entry entry);

    /// <summary>Writes the elements of a collection as a series of commands, each containing a limited number of elements.</summary>
    protected static void WriteElements(ICommandWriter requests, byte[] command, Entry entry, ObjectStore objects, ElementAction write)
    {
        var value = TValue.From(entry, objects);
        var words = TValue.HasValues ? 2 : 1;
        var (count, left) = (value.Count, value.Count);
        value.ForEach((name, content) =>
        {
            if ((count - left) % requests.MaxElementsPerCommand == 0)
            {
                Begin(requests, command, entry, words * Math.Min(left, requests.MaxElementsPerCommand));
            }

            write(name, content);
            left--;
        });
    }
}
