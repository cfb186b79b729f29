using System.Collections.Frozen;
using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Maps data types and RDB types to their <see cref="DataTypeDescriptor"/> implementations.</summary>
internal static class TypeTable
{
    private static readonly DataTypeDescriptor[] All =
    [
        new StringDescriptor(), new ListDescriptor(), new SetDescriptor(),
        new SortedSetDescriptor(), new HashDescriptor(), new StreamDescriptor(),
    ];

    private static readonly FrozenDictionary<DataType, DataTypeDescriptor> Types = All.ToFrozenDictionary(type => type.Type);

    private static readonly FrozenDictionary<RdbType, DataTypeDescriptor> FileTypes =
        All.SelectMany(type => type.RdbTypes.Select(fileType => KeyValuePair.Create(fileType, type))).ToFrozenDictionary();

    public static DataTypeDescriptor Get(Entry entry) => Types[entry.Type];

    /// <summary>
    /// Returns the descriptor that handles an RDB type, or <see langword="null"/> if this server doesn't support the RDB type.
    /// </summary>
    public static DataTypeDescriptor? Get(RdbType type) => FileTypes.GetValueOrDefault(type);
}
