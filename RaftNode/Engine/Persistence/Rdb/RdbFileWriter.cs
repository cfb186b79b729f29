using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Rdb;

/// <summary>Writes an RDB file from its head to its end; the entries may come in any order.</summary>
/// <param name="writer">Takes the bytes of the file.</param>
/// <param name="state">Holds the larger values and the access figures of keys.</param>
/// <param name="written">
/// Called after each key and element, so that the output can be flushed: a value may be longer than any buffer.
/// </param>
internal sealed class RdbFileWriter(RdbWriter writer, StoreState state, Action written)
{
    private const int NoDatabase = -1;

    private int _database = NoDatabase;

    /// <summary>Writes the part before the entries.</summary>
    /// <param name="auxiliary">Facts that readers may pass over, by name.</param>
    /// <param name="databases">The databases, whose numbers of keys are written first, so that a reader can make room.</param>
    /// <param name="hasScripts">Whether a group's loaded scripts are written. Redis 7.0 refuses a file that has them.</param>
    /// <param name="version">The version in the header, or null for the oldest one that stores the data.</param>
    public void WriteHead(
        IEnumerable<(string Name, string Value)> auxiliary, IReadOnlyList<Keyspace> databases, bool hasScripts, int? version = null)
    {
        // A member of the first version would pass over scripts, and lack them for good: it does not read the newer version.
        var scripts = hasScripts ? state.Scripts.All : [];
        var oldest = scripts.Count > 0 ? RdbFormat.VersionWithTimes : RdbFormat.Version;
        writer.Write(RdbFormat.HeaderOf(version ?? Math.Max(oldest, RdbVersions.Of(databases))));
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

    /// <summary>Writes a key, its expiry and all of its value.</summary>
    public void WriteEntry(int database, Entry entry)
    {
        WriteKey(database, entry);
        TypeTable.Of(entry).Write(writer, entry, state.Objects, written);
    }

    /// <summary>Writes the prefix of a value: the database if it changes, the expiry, the access figure, the type and the key.</summary>
    public void WriteKey(int database, Entry entry)
    {
        Select(database);
        if (entry.ExpiresAt != 0)
        {
            writer.WriteOpcode(RdbOpcode.ExpireTimeMilliseconds);
            writer.WriteInt64(entry.ExpiresAt);
        }

        WriteUse(entry);
        writer.WriteByte((byte)TypeTable.Of(entry).FileTypeOf(entry, state.Objects, writer.Version));
        writer.WriteString(entry.Key);
        written();
    }

    /// <summary>Writes the end mark. The output adds the checksum.</summary>
    public void WriteEnd() => writer.WriteOpcode(RdbOpcode.End);

    /// <summary>Writes the figure by which the policy of eviction goes: another server has no other way to know it.</summary>
    private void WriteUse(Entry entry)
    {
        if (state.Uses.Settings.IsByIdleTime)
        {
            writer.WriteOpcode(RdbOpcode.Idle);
            writer.WriteLength(KeyUses.IdleSecondsOf(entry.Access, state.Now));
        }
        else if (state.Uses.Settings.IsByFrequency)
        {
            writer.WriteOpcode(RdbOpcode.Frequency);
            writer.WriteByte((byte)state.Uses.FrequencyOf(entry.Access, state.Now));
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
