using RaftNode.Store.Keys;
using RaftNode.Store.Memory;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Describes a data type whose large values are stored in hash tables and can be serialized one element at a time.</summary>
internal interface ITableDescriptor
{
    /// <summary>
    /// Writes the header that precedes the table's elements. Returns whether each element must be written with its expiration time.
    /// </summary>
    bool BeginTable(RdbWriter writer, IStoredTable table);

    /// <summary>Writes one element of the table.</summary>
    /// <param name="writer">The writer that receives the element.</param>
    /// <param name="table">The table that contains the element.</param>
    /// <param name="block">The memory block that holds the element.</param>
    /// <param name="hasTimes">The value returned by <see cref="BeginTable"/>.</param>
    void WriteElement(RdbWriter writer, IStoredTable table, Address block, bool hasTimes);
}
