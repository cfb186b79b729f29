using RaftNode.Persistence.Rdb.Legacy;
using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;
using RaftNode.Store.Packed;

namespace RaftNode.Persistence.Rdb;

/// <summary>Reads and validates values in the RDB encodings used by Redis and Valkey. The input is treated as untrusted.</summary>
/// <remarks>The in-memory encoding of a value depends on the current settings and can differ from its RDB encoding.</remarks>
internal sealed class RdbValueReader(RdbReader reader, StoreState state, StoreSettings settings)
{
    public RdbReader Reader { get; } = reader;

    public StoreState State { get; } = state;

    public StoreSettings Settings { get; } = settings;

    public HashTemplates Templates => field ??= new HashTemplates(this);

    /// <summary>Gets the <see cref="LoadCorrections"/> messages for the corrections applied to the values read so far.</summary>
    public HashSet<string> Corrections { get; } = [];

    /// <summary>Reads the next value and stores it under a key that doesn't exist yet.</summary>
    /// <returns>The new entry, or <see cref="Entry.None"/> if the value is an empty collection, which can't be stored.</returns>
    /// <exception cref="RdbException">The value is corrupt, truncated, or of an unsupported type. The key is not created.</exception>
    public Entry Read(RdbType type, Keyspace database, ReadOnlySpan<byte> key)
    {
        var lookup = database.Locate(key);
        State.IsLoading = true;
        try
        {
            var description = TypeTable.Get(type) ?? throw CreateTypeError(type);
            var entry = description.Read(type, this, new RdbTarget(database, lookup, key));
            if (!description.CanBeEmpty && IsEmpty(entry))
            {
                database.Remove(key);
                return Entry.None;
            }

            return entry;
        }
        catch (RdbException)
        {
            database.Remove(key);
            throw;
        }
        finally
        {
            State.IsLoading = false;
        }
    }

    /// <summary>Reads and validates a listpack. The caller takes ownership of the result.</summary>
    public Listpack ReadListpack()
    {
        var bytes = Reader.ReadString();
        return Listpack.IsValid(bytes) ? Listpack.From(bytes) : throw Reader.Error("A listpack is corrupt");
    }

    /// <summary>Reads a ziplist and converts it to a listpack.</summary>
    public Listpack ReadZiplist()
    {
        var ziplist = new Ziplist(Reader.ReadString());
        var listpack = Listpack.Create();
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        while (ziplist.MoveNext())
        {
            listpack = listpack.Append(ziplist.Current.Text(scratch));
        }

        return EnsureValid(listpack, ziplist.IsCorrupt, "A ziplist is corrupt");
    }

    /// <summary>Reads a zipmap and converts it to a listpack.</summary>
    public Listpack ReadZipmap()
    {
        var zipmap = new Zipmap(Reader.ReadString());
        var listpack = Listpack.Create();
        while (zipmap.MoveNext())
        {
            listpack = listpack.Append(zipmap.Field).Append(zipmap.Value);
        }

        return EnsureValid(listpack, zipmap.IsCorrupt, "A zipmap is corrupt");
    }

    private Listpack EnsureValid(Listpack listpack, bool isCorrupt, string error)
    {
        if (!isCorrupt)
        {
            return listpack;
        }

        Listpack.Free(listpack.Block);
        throw Reader.Error(error);
    }

    /// <summary>Creates the exception for a value whose type this server doesn't support.</summary>
    private RdbException CreateTypeError(RdbType type) => type switch
    {
        RdbType.Module or RdbType.Module2 => Reader.Unsupported(RdbErrors.ModuleKey(RdbModules.GetName(Reader.ReadLength()))),
        RdbType.Unused => Reader.Error("The value has an invalid RDB type"),
        _ => Reader.Unsupported(RdbErrors.UnsupportedType(type)),
    };

    private bool IsEmpty(Entry entry) => entry.Encoding switch
    {
        DataEncoding.Listpack => new Listpack(entry.ValueBlock).Count == 0,
        DataEncoding.Intset => new Intset(entry.ValueBlock).Count == 0,
        _ => State.Objects[entry.ObjectNumber].AllocationCount == 0,
    };
}
