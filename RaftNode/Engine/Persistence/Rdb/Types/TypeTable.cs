using System.Collections.Frozen;
using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Maps data types and RDB types to their <see cref="TypeDescription"/> implementations.</summary>
internal static class TypeTable
{
    private static readonly TypeDescription[] All =
    [
        new StringDescription(), new ListDescription(), new SetDescription(),
        new SortedSetDescription(), new HashDescription(), new StreamDescription(),
    ];

    private static readonly FrozenDictionary<DataType, TypeDescription> Types = All.ToFrozenDictionary(type => type.Type);

    private static readonly FrozenDictionary<RdbType, TypeDescription> FileTypes =
        All.SelectMany(type => type.FileTypes.Select(fileType => KeyValuePair.Create(fileType, type))).ToFrozenDictionary();

    public static TypeDescription Of(Entry entry) => Types[entry.Type];

    /// <summary>
    /// Returns the data type that handles an RDB type, or <see langword="null"/> if this server doesn't support the RDB type.
    /// </summary>
    public static TypeDescription? Of(RdbType type) => FileTypes.GetValueOrDefault(type);
}
