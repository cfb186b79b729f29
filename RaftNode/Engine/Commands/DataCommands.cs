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
internal static class DataCommands
{
    public static IEnumerable<Command> Definitions(RdbSettings rdb) =>
    [
        .. CommandGroup.String.Of(
            StringCommands.Definitions, CounterCommands.Definitions, SubstringCommands.Definitions, LcsCommand.Definitions,
            ComparisonCommands.Definitions, IncrexCommand.Definitions,
            MsetexCommand.Definitions),
        .. CommandGroup.Bitmap.Of(BitmapCommands.Definitions, BitopCommand.Definitions, BitfieldCommands.Definitions),
        .. CommandGroup.Geo.Of(GeoCommands.Definitions, GeoSearchCommands.Definitions),
        .. CommandGroup.Hash.Of(HashCommands.Definitions, FieldExpiryCommands.Definitions, CombinedFieldCommands.Definitions),
        .. CommandGroup.HyperLogLog.Of(HyperLogLogCommands.Definitions, HyperLogLogDebugging.Definitions),
        .. CommandGroup.List.Of(ListCommands.Definitions, ListPopCommands.Definitions, ListMoveCommands.Definitions),
        .. CommandGroup.Set.Of(SetCommands.Definitions, SetAlgebraCommands.Definitions),
        .. CommandGroup.SortedSet.Of(
            SortedSetCommands.Definitions,
            AddCommands.Definitions,
            RangeCommands.Definitions,
            PopCommands.Definitions,
            AlgebraCommands.Definitions),
        .. CommandGroup.Stream.Of(
            StreamCommands.Definitions, ReadCommands.Definitions, GroupCommands.Definitions, GroupReadCommands.Definitions,
            PendingCommands.Definitions, ClaimCommands.Definitions,
            InfoCommands.Definitions, DeleteCommands.Definitions, ReleaseCommand.Definitions, ProducerCommands.Definitions),
        .. CommandGroup.Generic.Of(
            KeyCommands.Definitions,
            ObjectCommands.Definitions,
            ExpiryCommands.Definitions,
            SortCommands.Definitions,
            new DumpCommands(rdb).Definitions),
    ];
}
