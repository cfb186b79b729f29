using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Streams;

namespace RaftNode.Persistence.Rdb;

/// <summary>
/// Selects the RDB version to write. The Redis 7.0 version is used unless the data requires a newer one, so that as many servers as
/// possible can load it.
/// </summary>
internal static class RdbVersions
{
    /// <summary>
    /// Returns the RDB version that the data in the specified databases requires. The result is at least <see cref="RdbFormat.Version"/>.
    /// </summary>
    public static int GetRequired(IReadOnlyList<Keyspace> databases) => databases
        .SelectMany(static database => database.ExtendedStreams.Select(static one => GetRequired((StreamValue)one.Value)))
        .Append(databases.Any(static database => database.FieldTtlKeyCount > 0) ? RdbFormat.VersionWithFieldTtl : RdbFormat.Version)
        .Max();

    public static int GetRequired(Entry entry, ObjectStore objects) => entry.Encoding switch
    {
        DataEncoding.TableWithTtls => RdbFormat.VersionWithFieldTtl,
        DataEncoding.Stream => GetRequired((StreamValue)objects[entry.ObjectNumber]),
        _ => RdbFormat.Version,
    };

    public static int GetRequired(StreamValue stream) =>
        stream.HasReleasedEntries ? RdbFormat.VersionWithReleasedEntries
        : stream.Producers is not null ? RdbFormat.VersionWithProducers
        : RdbFormat.Version;

    /// <summary>
    /// Finds a key that would lose data if it were saved in the specified RDB version, and returns it with the version that it requires.
    /// </summary>
    /// <remarks>
    /// Dropping a stream's idempotency limits and counters is not considered data loss if the stream has no unexpired idempotent IDs.
    /// </remarks>
    public static (int Database, Entry Entry, int Version)? FindUnsupported(
        IReadOnlyList<Keyspace> databases, StoreState state, int version)
    {
        foreach (var database in databases)
        {
            foreach (var (entry, value) in database.ExtendedStreams)
            {
                var stream = (StreamValue)value;
                if (GetRequired(stream) > version && (stream.HasReleasedEntries || stream.Producers?.CountLive(state.Now) > 0))
                {
                    return (database.Number, entry, GetRequired(stream));
                }
            }

            if (version < RdbFormat.VersionWithFieldTtl && FindExpiringFields(database, state) is { IsNone: false } hash)
            {
                return (database.Number, hash, RdbFormat.VersionWithFieldTtl);
            }
        }

        return null;
    }

    private static Entry FindExpiringFields(Keyspace database, StoreState state)
    {
        var (blocks, cursor) = (new List<Address>(), 0UL);
        do
        {
            blocks.Clear();
            cursor = database.ScanFieldTtlKeys(cursor, blocks);
            var block = blocks.Find(one => ((IExpiringElements)state.Objects[new Entry(one).ObjectNumber]).EarliestExpiry != long.MaxValue);
            if (!block.IsNone)
            {
                return new Entry(block);
            }
        }
        while (cursor != 0);
        return Entry.None;
    }
}
