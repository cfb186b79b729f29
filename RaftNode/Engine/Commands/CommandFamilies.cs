using RaftNode.Commands.Bitmaps;
using RaftNode.Commands.Geo;
using RaftNode.Commands.Hashes;
using RaftNode.Commands.HyperLogLogs;
using RaftNode.Commands.Keys;
using RaftNode.Commands.Lists;
using RaftNode.Commands.Sets;
using RaftNode.Commands.SortedSets;
using RaftNode.Commands.Streams;
using RaftNode.Commands.Strings;
using RaftNode.Persistence.Rdb;

namespace RaftNode.Commands;

/// <summary>Collects the definitions of the data commands, which operate on the keyspace and need no other server components.</summary>
internal static class CommandFamilies
{
    public static IEnumerable<Command> Rows(RdbSettings rdb) =>
    [
        .. CommandGroup.String.Of(
            StringCommands.Rows, CounterCommands.Rows, SubstringCommands.Rows, LcsCommand.Rows, ComparisonCommands.Rows, IncrexCommand.Rows,
            MsetexCommand.Rows),
        .. CommandGroup.Bitmap.Of(BitmapCommands.Rows, BitopCommand.Rows, BitfieldCommands.Rows),
        .. CommandGroup.Geo.Of(GeoCommands.Rows, GeoSearchCommands.Rows),
        .. CommandGroup.Hash.Of(HashCommands.Rows, FieldTimeCommands.Rows, CombinedFieldCommands.Rows),
        .. CommandGroup.HyperLogLog.Of(HyperLogLogCommands.Rows, HyperLogLogDebugging.Rows),
        .. CommandGroup.List.Of(ListCommands.Rows, ListPopCommands.Rows, ListMoveCommands.Rows),
        .. CommandGroup.Set.Of(SetCommands.Rows, SetAlgebraCommands.Rows),
        .. CommandGroup.SortedSet.Of(SortedSetCommands.Rows, AddCommands.Rows, RangeCommands.Rows, PopCommands.Rows, AlgebraCommands.Rows),
        .. CommandGroup.Stream.Of(
            StreamCommands.Rows, ReadCommands.Rows, GroupCommands.Rows, GroupReadCommands.Rows, PendingCommands.Rows, ClaimCommands.Rows,
            InfoCommands.Rows, DeleteCommands.Rows, ReleaseCommand.Rows, ProducerCommands.Rows),
        .. CommandGroup.Generic.Of(
            KeyCommands.Rows, ObjectCommands.Rows, ExpiryCommands.Rows, SortCommands.Rows, new DumpCommands(rdb).Rows),
    ];
}
