using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Rdb;

/// <summary>Writes the header, entries, and end marker of an RDB file. Entries can be written in any order.</summary>
/// <param name="writer">The writer that receives the output.</param>
/// <param name="state">The store state, which holds large values and key access statistics.</param>
/// <param name="written">
/// A callback invoked after each key and element. It lets the caller flush the output, because a single value can be larger than any
/// buffer.
/// </param>
internal sealed class RdbFileWriter(RdbWriter writer, StoreState state, Action written)
{
    private const int NoDatabase = -1;

    private int _database = NoDatabase;

    /// <summary>Writes the file header and the metadata that precedes the keys.</summary>
    /// <param name="auxiliary">The auxiliary fields, which readers may ignore.</param>
    /// <param name="databases">The databases. Their key counts are written up front so that a reader can preallocate its tables.</param>
    /// <param name="hasScripts">Whether to include the Raft group's loaded scripts. Redis 7.0 rejects a file that contains them.</param>
    /// <param name="version">
    /// The RDB version to write, or <see langword="null"/> to use the oldest version that can represent the data.
    /// </param>
    public void WriteHeader(
        IEnumerable<(string Name, string Value)> auxiliary, IReadOnlyList<Keyspace> databases, bool hasScripts, int? version = null)
    {
        // A node running the first RaftNode release would silently skip the scripts and never get them.
        // Write a newer RDB version so that such a node rejects the file instead.
        var scripts = hasScripts ? state.Scripts.All : [];
        var oldest = scripts.Count > 0 ? RdbFormat.VersionWithFieldTtl : RdbFormat.Version;
        writer.Write(RdbFormat.GetHeader(version ?? Math.Max(oldest, RdbVersions.GetRequired(databases))));
        foreach (var (name, value) in auxiliary)
        {
            writer.WriteOpcode(RdbOpcode.Auxiliary);
            writer.WriteString(System.Text.Encoding.UTF8.GetBytes(name));
            writer.WriteString(System.Text.Encoding.UTF8.GetBytes(value));
        }

        foreach (var script in scripts)
        {
            writer.WriteOpcode(RdbOpcode.Auxiliary);
            writer.WriteString(RdbFormat.ScriptField);
            writer.WriteString(script);
        }

        foreach (var library in state.Libraries.All)
        {
            writer.WriteOpcode(RdbOpcode.Function2);
            writer.WriteString(library);
        }

        foreach (var database in databases.Where(database => database.Count > 0))
        {
            Select(database.Number);
            writer.WriteOpcode(RdbOpcode.ResizeDatabase);
            writer.WriteLength(database.Count);
            writer.WriteLength(database.ExpiringCount);
        }
    }

    /// <summary>Writes a key with its expiration time and its entire value.</summary>
    public void WriteEntry(int database, Entry entry)
    {
        WriteKey(database, entry);
        TypeTable.Get(entry).Write(writer, entry, state.Objects, written);
    }

    /// <summary>
    /// Writes everything that precedes a value: the database selector if needed, the expiration time, the LRU/LFU data, the type, and the
    /// key.
    /// </summary>
    public void WriteKey(int database, Entry entry)
    {
        Select(database);
        if (entry.ExpiresAt != 0)
        {
            writer.WriteOpcode(RdbOpcode.ExpireTimeMilliseconds);
            writer.WriteInt64(entry.ExpiresAt);
        }

        WriteAccessInfo(entry);
        writer.WriteByte((byte)TypeTable.Get(entry).GetRdbType(entry, state.Objects, writer.Version));
        writer.WriteString(entry.Key);
        written();
    }

    /// <summary>Writes the end-of-file opcode. The checksum is appended separately by <see cref="RdbOutput"/>.</summary>
    public void WriteEnd() => writer.WriteOpcode(RdbOpcode.End);

    /// <summary>
    /// Writes the key's idle time (LRU) or access frequency (LFU), depending on the eviction policy, so that the loading server can restore
    /// it.
    /// </summary>
    private void WriteAccessInfo(Entry entry)
    {
        if (state.AccessTracker.Settings.IsLru)
        {
            writer.WriteOpcode(RdbOpcode.Idle);
            writer.WriteLength(KeyAccessTracker.GetIdleSeconds(entry.Access, state.Now));
        }
        else if (state.AccessTracker.Settings.IsLfu)
        {
            writer.WriteOpcode(RdbOpcode.Frequency);
            writer.WriteByte((byte)state.AccessTracker.GetFrequency(entry.Access, state.Now));
        }
    }

    private void Select(int database)
    {
        if (_database != database)
        {
            _database = database;
            writer.WriteOpcode(RdbOpcode.SelectDatabase);
            writer.WriteLength(_database);
        }
    }
}
