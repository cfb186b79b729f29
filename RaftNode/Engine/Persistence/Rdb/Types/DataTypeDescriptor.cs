using RaftNode.Store.Keys;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>
/// Provides the type-specific operations, such as serialization, for a Redis data type. Each data type has a subclass that is registered in
/// <see cref="TypeTable"/>.
/// </summary>
/// <remarks>Measuring, copying, and freeing a value depend on its encoding and are implemented by the store.</remarks>
internal abstract class DataTypeDescriptor
{
    public abstract DataType Type { get; }

    /// <summary>Gets the name of the type, as returned by the TYPE command.</summary>
    public abstract ReadOnlySpan<byte> Name { get; }

    /// <summary>Gets a value indicating whether blocking commands can wait on keys of this type.</summary>
    public virtual bool SupportsBlocking => false;

    /// <summary>Gets a value indicating whether a key of this type can hold an empty value.</summary>
    public virtual bool CanBeEmpty => false;

    /// <summary>Gets a value indicating whether the SORT command accepts this type.</summary>
    public virtual bool CanBeSorted => false;

    /// <summary>Gets the RDB types from which this data type can be loaded.</summary>
    public abstract IReadOnlyList<RdbType> RdbTypes { get; }

    /// <summary>Returns the RDB type to write for a value, given the target <see cref="RdbWriter.Version"/>.</summary>
    public abstract RdbType GetRdbType(Entry entry, ObjectStore objects, int version);

    /// <summary>Writes the entire value of an entry in RDB format.</summary>
    /// <param name="writer">The writer that receives the value.</param>
    /// <param name="entry">The entry to write.</param>
    /// <param name="objects">The store that holds large values.</param>
    /// <param name="written">A callback invoked after each part of a large value and at the end.</param>
    public abstract void Write(RdbWriter writer, Entry entry, ObjectStore objects, Action written);

    /// <summary>Reads a value and stores it under a key that doesn't exist yet.</summary>
    /// <exception cref="RdbException">The value is corrupt or truncated. The caller must remove the key.</exception>
    public abstract Entry Read(RdbType type, RdbValueReader source, in RdbTarget target);

    /// <summary>Writes the commands that recreate the value.</summary>
    public abstract void WriteCommands(ICommandWriter requests, Entry entry, ObjectStore objects);

    /// <summary>Adds a value to a digest, using the same algorithm as Redis's DEBUG DIGEST.</summary>
    public abstract void AddToDigest(ValueDigest digest, Entry entry, ObjectStore objects);

    /// <summary>Invokes an action for each element that the SORT command would sort.</summary>
    public virtual void ForEachSorted(Entry entry, ObjectStore objects, ElementAction action) =>
        throw new InvalidOperationException("Internal error: this data type does not support SORT.");

    /// <summary>
    /// Begins a command with its name and the entry's key. The caller then writes the specified number of additional arguments.
    /// </summary>
    protected static void Begin(ICommandWriter requests, ReadOnlySpan<byte> command, Entry entry, int argumentCount)
    {
        requests.Begin(2 + argumentCount);
        requests.Write(command);
        requests.Write(entry.Key);
    }
}
