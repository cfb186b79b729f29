namespace RaftNode.Server.Features.Replication.Master;

/// <summary>
/// The replication backlog, which stores the most recent bytes of the replication stream by offset. All replicas share this buffer.
/// </summary>
/// <param name="offset">The replication offset at which the backlog starts.</param>
internal sealed class Backlog(long offset)
{
    /// <summary>The size of a backlog block, in bytes. A block fits in one TLS record and stays off the large object heap.</summary>
    public const int BlockBytes = 16 * 1024;

    /// <summary>
    /// The maximum number of freed blocks kept for reuse. This is enough for a busy event loop iteration to run without allocating.
    /// </summary>
    private const int MaxSpareBlocks = 64;

    private readonly Dictionary<long, byte[]> _blocks = [];
    private readonly Stack<byte[]> _spare = new();
    private byte[]? _last;

    /// <summary>Gets the replication offset of the oldest byte in the backlog.</summary>
    public long Start { get; private set; } = offset;

    /// <summary>Gets the replication offset just past the newest byte in the backlog.</summary>
    public long End { get; private set; } = offset;

    public long MemoryBytes => (long)_blocks.Count * BlockBytes;

    public void Append(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var at = (int)(End % BlockBytes);
            if (at == 0 || _last is null)
            {
                _blocks[End / BlockBytes] = _last = _spare.TryPop(out var spare) ? spare : new byte[BlockBytes];
            }

            var count = Math.Min(bytes.Length, BlockBytes - at);
            bytes[..count].CopyTo(_last.AsSpan(at));
            bytes = bytes[count..];
            End += count;
        }
    }

    /// <summary>
    /// Returns the bytes from <paramref name="start"/> up to <paramref name="end"/> or the end of the block, whichever comes first. The
    /// range must be nonempty and within the backlog.
    /// </summary>
    public ReadOnlySpan<byte> Read(long start, long end)
    {
        var at = (int)(start % BlockBytes);
        return _blocks[start / BlockBytes].AsSpan(at, (int)Math.Min(BlockBytes - at, end - start));
    }

    /// <summary>Frees the blocks that lie entirely before the given offset.</summary>
    public void DropBefore(long start)
    {
        for (var number = Start / BlockBytes; number < start / BlockBytes; number++)
        {
            if (_blocks.Remove(number, out var block) && _spare.Count < MaxSpareBlocks)
            {
                _spare.Push(block);
            }

            Start = (number + 1) * BlockBytes;
        }
    }
}
