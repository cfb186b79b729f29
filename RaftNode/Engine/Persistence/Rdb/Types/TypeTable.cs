using System.Collections.Frozen;
using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>The types of data.</summary>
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

    /// <summary>The type that a value of a file is of; null for one that this server does not have.</summary>
    public static TypeDescription? Of(RdbType type) => FileTypes.GetValueOrDefault(type);
}
