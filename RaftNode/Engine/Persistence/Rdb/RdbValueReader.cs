using RaftNode.Persistence.Rdb.Legacy;
using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;
using RaftNode.Store.Packed;

namespace RaftNode.Persistence.Rdb;

/// <summary>Reads values of every encoding that Redis and Valkey have written, and trusts none of it.</summary>
/// <remarks>A value gets the encoding that commands would give it under the current settings.</remarks>
internal sealed class RdbValueReader(RdbReader reader, StoreState state, StoreSettings settings)
{
    public RdbReader Reader { get; } = reader;

    public StoreState State { get; } = state;

    public StoreSettings Settings { get; } = settings;

    public HashTemplates Templates => field ??= new HashTemplates(this);

    /// <summary>The kinds of <see cref="Adaptation"/> that the values so far have needed.</summary>
    public HashSet<string> Adaptations { get; } = [];

    /// <summary>Reads the value that follows into a key that is not there yet.</summary>
    /// <returns>The entry; none when the value is a collection of nothing, which no key may hold.</returns>
    /// <exception cref="RdbException">
    /// It is damaged, ends too early, or is of a type that this server does not have. The key is not there.
    /// </exception>
    public Entry Read(RdbType type, Keyspace database, ReadOnlySpan<byte> key)
    {
        var place = database.Locate(key);
        State.IsLoading = true;
        try
        {
            var description = TypeTable.Of(type) ?? throw ProblemOf(type);
            var entry = description.Read(type, this, new RdbTarget(database, place, key));
            if (!description.MayBeEmpty && IsEmpty(entry))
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

    /// <summary>Reads a listpack, which is the caller's.</summary>
    public Listpack ReadListpack()
    {
        var bytes = Reader.ReadString();
        return Listpack.IsValid(bytes) ? Listpack.From(bytes) : throw Reader.Problem("A listpack is damaged");
    }

    /// <summary>Reads a ziplist as a listpack.</summary>
    public Listpack ReadZiplist()
    {
        var ziplist = new Ziplist(Reader.ReadString());
        var listpack = Listpack.Create();
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        while (ziplist.MoveNext())
        {
            listpack = listpack.Append(ziplist.Current.Text(scratch));
        }

        return Whole(listpack, ziplist.IsDamaged, "A ziplist is damaged");
    }

    /// <summary>Reads a zipmap as a listpack.</summary>
    public Listpack ReadZipmap()
    {
        var zipmap = new Zipmap(Reader.ReadString());
        var listpack = Listpack.Create();
        while (zipmap.MoveNext())
        {
            listpack = listpack.Append(zipmap.Field).Append(zipmap.Value);
        }

        return Whole(listpack, zipmap.IsDamaged, "A zipmap is damaged");
    }

    private Listpack Whole(Listpack listpack, bool isDamaged, string problem)
    {
        if (!isDamaged)
        {
            return listpack;
        }

        Listpack.Free(listpack.Block);
        throw Reader.Problem(problem);
    }

    /// <summary>Why a value cannot be read whose type this server does not have.</summary>
    private RdbException ProblemOf(RdbType type) => type switch
    {
        RdbType.Module or RdbType.Module2 => Reader.Unsupported(RdbRefusals.OfModuleKey(RdbModules.NameOf(Reader.ReadLength()))),
        RdbType.Unused => Reader.Problem("It is of a type that no server writes"),
        _ => Reader.Unsupported(RdbRefusals.OfType(type)),
    };

    private bool IsEmpty(Entry entry) => entry.Encoding switch
    {
        DataEncoding.Listpack => new Listpack(entry.ValueBlock).Count == 0,
        DataEncoding.Intset => new Intset(entry.ValueBlock).Count == 0,
        _ => State.Objects[entry.ObjectNumber].Pieces == 0,
    };
}
