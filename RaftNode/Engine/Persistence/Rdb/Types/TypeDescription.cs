using RaftNode.Store.Keys;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>
/// Describes a data type for code that treats all types alike. Each type has a subclass and a row in <see cref="TypeTable"/>.
/// </summary>
/// <remarks>Measuring, copying and freeing a value depend on its encoding, and belong to the store.</remarks>
internal abstract class TypeDescription
{
    public abstract DataType Type { get; }

    /// <summary>The name of the type, as TYPE answers it.</summary>
    public abstract ReadOnlySpan<byte> Name { get; }

    /// <summary>Whether clients can wait for a key that holds it.</summary>
    public virtual bool CanBeWaitedFor => false;

    /// <summary>Whether a key may hold an empty value.</summary>
    public virtual bool MayBeEmpty => false;

    /// <summary>Whether SORT accepts this type.</summary>
    public virtual bool CanBeSorted => false;

    /// <summary>The types of files that it is read from.</summary>
    public abstract IReadOnlyList<RdbType> FileTypes { get; }

    /// <summary>Returns the RDB type that a value is written as, given the <see cref="RdbWriter.Version"/>.</summary>
    public abstract RdbType FileTypeOf(Entry entry, ObjectStore objects, int version);

    /// <summary>Writes the whole value of an entry.</summary>
    /// <param name="writer">Takes the value.</param>
    /// <param name="entry">The entry.</param>
    /// <param name="objects">The larger values.</param>
    /// <param name="written">Is called after each part of a large value, and at the end.</param>
    public abstract void Write(RdbWriter writer, Entry entry, ObjectStore objects, Action written);

    /// <summary>Reads a value into a key that is not there yet.</summary>
    /// <exception cref="RdbException">The value is damaged or ends too early. The caller must remove the key.</exception>
    public abstract Entry Read(RdbType type, RdbValueReader source, in RdbTarget target);

    /// <summary>Writes requests that make the value anew.</summary>
    public abstract void WriteRequests(IRequestTarget requests, Entry entry, ObjectStore objects);

    /// <summary>Adds a value to a digest, as DEBUG DIGEST of Redis does.</summary>
    public abstract void AddTo(ValueDigest digest, Entry entry, ObjectStore objects);

    /// <summary>Visits the elements that SORT sorts.</summary>
    public virtual void ForEachSorted(Entry entry, ObjectStore objects, ElementAction action) =>
        throw new InvalidOperationException("Nothing in it can be sorted: this is a defect of the server.");

    /// <summary>Begins a request about a key with so many words after it.</summary>
    protected static void Begin(IRequestTarget requests, ReadOnlySpan<byte> command, Entry entry, int words)
    {
        requests.Begin(2 + words);
        requests.Write(command);
        requests.Write(entry.Key);
    }
}
