namespace RaftNode.Persistence.Aof;

/// <summary>Specifies the type of a file in a multi-part AOF.</summary>
internal enum AofFileKind
{
    /// <summary>A base file, which contains a point-in-time snapshot of the dataset.</summary>
    Base = 'b',

    /// <summary>An incremental file, which contains the changes made after the base file was created.</summary>
    Increment = 'i',

    /// <summary>An obsolete file that is waiting to be deleted.</summary>
    History = 'h',
}

/// <summary>Represents a file listed in the AOF manifest.</summary>
/// <param name="Name">The file name, without a directory.</param>
/// <param name="Sequence">The sequence number of the file, starting at 1.</param>
/// <param name="Kind">The type of the file.</param>
internal sealed record AofFile(string Name, long Sequence, AofFileKind Kind)
{
    private const string RdbExtension = ".rdb";

    /// <summary>Gets a value indicating whether this is a base file in RDB format.</summary>
    public bool IsRdb => Kind == AofFileKind.Base && Name.EndsWith(RdbExtension, StringComparison.Ordinal);

    /// <summary>Creates the manifest entry for a base file in either RDB or AOF format.</summary>
    public static AofFile Base(string name, long sequence, bool isRdb) =>
        new($"{name}.{sequence}.base{(isRdb ? RdbExtension : ".aof")}", sequence, AofFileKind.Base);

    public static AofFile Increment(string name, long sequence) => new($"{name}.{sequence}.incr.aof", sequence, AofFileKind.Increment);
}
