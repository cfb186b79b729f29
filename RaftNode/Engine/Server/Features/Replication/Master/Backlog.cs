namespace RaftNode.Server.Features.Replication.Master;

/// <summary>
/// The latest bytes of the replication stream, addressed by their offsets. All replicas read from it, so they share its memory.
/// </summary>
/// <param name="offset">The number of bytes that the stream has had so far.</param>
internal sealed class Backlog(long offset)
{
    /// <summary>A block is one record of TLS, and too small for the large object heap.</summary>
    public const int BlockBytes = 16 * 1024;

    /// <summary>So many dropped blocks are used again, which covers a busy round without new memory.</summary>
    private const int MaxSpareBlocks = 64;

    private readonly Dictionary<long, byte[]> _blocks = [];
    private readonly Stack<byte[]> _spare = new();
    private byte[]? _last;

    /// <summary>The number of bytes of the stream before the first one that is kept.</summary>
    public long Start { get; private set; } = offset;

    /// <summary>The number of all bytes of the stream.</summary>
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

    /// <summary>Returns the first bytes of a range that is kept and not empty: those that lie in one block.</summary>
    public ReadOnlySpan<byte> Read(long start, long end)
    {
        var at = (int)(start % BlockBytes);
        return _blocks[start / BlockBytes].AsSpan(at, (int)Math.Min(BlockBytes - at, end - start));
    }

    /// <summary>Drops the whole blocks before an offset.</summary>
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
