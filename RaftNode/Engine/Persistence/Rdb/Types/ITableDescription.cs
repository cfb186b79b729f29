using RaftNode.Store.Keys;
using RaftNode.Store.Memory;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>A type with large values that are tables: they can be written element by element.</summary>
internal interface ITableDescription
{
    /// <summary>Writes the part before the elements. Returns whether each element is written with its expiry.</summary>
    bool BeginTable(RdbWriter writer, IStoredTable table);

    /// <summary>Writes the block of an element.</summary>
    /// <param name="writer">Takes the element.</param>
    /// <param name="table">The table.</param>
    /// <param name="block">The block.</param>
    /// <param name="hasTimes">The answer of <see cref="BeginTable"/>.</param>
    void WriteElement(RdbWriter writer, IStoredTable table, Address block, bool hasTimes);
}
