namespace RaftNode.Store.Scripts;

/// <summary>
/// The texts of programs that clients have loaded, which are kept with the data. The script engine compiles the new ones.
/// </summary>
internal sealed class ProgramTexts
{
    /// <summary>
    /// The most bytes that the texts may take together: many times what the largest applications have. All members of a group have them in
    /// memory, and each snapshot begins with them, in one piece.
    /// </summary>
    public const long MaxBytes = 16L << 20;

    private readonly HashSet<byte[]> _all = new(new SameBytes());

    public IReadOnlyCollection<byte[]> All => _all;

    /// <summary>The length of all texts together, in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>Another number after each change, so that the script engine sees that a file or a snapshot has brought others.</summary>
    public long Generation { get; private set; }

    /// <summary>Adds a text, unless it is there already.</summary>
    /// <returns>Whether the text is new.</returns>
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

    private sealed class SameBytes : IEqualityComparer<byte[]>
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
