using RaftNode.Store.Keys;
using RaftNode.Store.Tables;

namespace RaftNode.Persistence.Rdb;

/// <summary>Writes all databases to a stream in RDB format, blocking until the save is complete.</summary>
internal static class RdbSaver
{
    /// <summary>Writes a complete RDB file.</summary>
    /// <exception cref="IOException">Writing to the stream failed.</exception>
    public static void Save(
        Stream target,
        IReadOnlyList<Keyspace> databases,
        StoreState state,
        RdbSettings settings,
        IEnumerable<(string Name, string Value)> auxiliary,
        bool hasScripts = true)
    {
        var buffer = new RdbBuffer();
        var output = new RdbOutput(target, settings.HasChecksum);
        var file = new RdbFileWriter(new RdbWriter(buffer, settings.Compresses), state, () => output.WriteIfFull(buffer));
        file.WriteHeader(auxiliary, databases, hasScripts);
        foreach (var database in databases)
        {
            Blocks.ForEach(database.Scan, block => file.WriteEntry(database.Number, new Entry(block)));
        }

        file.WriteEnd();
        output.Write(buffer);
        output.WriteChecksum();
    }
}
