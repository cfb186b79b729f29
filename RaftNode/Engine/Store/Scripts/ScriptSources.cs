namespace RaftNode.Store.Scripts;

/// <summary>
/// Stores the source code of loaded scripts or function libraries as part of the data set. The script engine compiles newly added sources.
/// </summary>
internal sealed class ScriptSources
{
    /// <summary>
    /// The maximum total size of the stored source code in bytes, which is far more than large applications need. The size is limited
    /// because every node keeps the sources in memory and each snapshot writes them in a single step.
    /// </summary>
    public const long MaxBytes = 16L << 20;

    private readonly HashSet<byte[]> _all = new(new ByteArrayComparer());

    public IReadOnlyCollection<byte[]> All => _all;

    /// <summary>Gets the total size of the stored source code, in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>
    /// Gets a version number that is incremented on every change. The script engine uses it to detect sources that were loaded from a file
    /// or a snapshot.
    /// </summary>
    public long Generation { get; private set; }

    /// <summary>Adds source code unless it is already stored.</summary>
    /// <returns><see langword="true"/> if the source code was added.</returns>
    public bool Add(byte[] text)
    {
        if (!_all.Add(text))
        {
            return false;
        }

        Bytes += text.Length;
        Generation++;
        return true;
    }

    public void Remove(byte[] text)
    {
        if (_all.Remove(text))
        {
            Bytes -= text.Length;
            Generation++;
        }
    }

    public void Clear()
    {
        _all.Clear();
        Bytes = 0;
        Generation++;
    }

    private sealed class ByteArrayComparer : IEqualityComparer<byte[]>
    {
        public bool Equals(byte[]? x, byte[]? y) => x.AsSpan().SequenceEqual(y);

        public int GetHashCode(byte[] obj)
        {
            var hash = default(HashCode);
            hash.AddBytes(obj);
            return hash.ToHashCode();
        }
    }
}
