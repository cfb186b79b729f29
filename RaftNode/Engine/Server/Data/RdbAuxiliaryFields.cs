using System.Globalization;
using RaftNode.Store.Keys;
using RaftNode.Store.Memory;

namespace RaftNode.Server.Data;

/// <summary>Provides the auxiliary fields of an RDB file, using the same field names as Redis.</summary>
internal static class RdbAuxiliaryFields
{
    public static IReadOnlyList<(string Name, string Value)> Create(StoreState state, bool isAofBase) =>
    [
        ("redis-ver", ServerVersion.Redis),
        ("redis-bits", (nint.Size * 8).ToString(CultureInfo.InvariantCulture)),
        ("ctime", (state.Now / 1000).ToString(CultureInfo.InvariantCulture)),
        ("used-mem", Heap.UsedBytes.ToString(CultureInfo.InvariantCulture)),
        ("aof-base", isAofBase ? "1" : "0"),
    ];
}
