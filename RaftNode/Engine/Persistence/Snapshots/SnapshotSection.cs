using RaftNode.Persistence.Rdb;
using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Snapshots;

/// <summary>Represents a contiguous part of a snapshot file, such as one large value or a run of small entries.</summary>
internal sealed class SnapshotSection
{
    private readonly Func<RdbBuffer> _rent;
    private readonly int _chunkBytes;
    private readonly Queue<RdbBuffer> _full = new();

    public SnapshotSection(Func<RdbBuffer> rent, bool compresses, StoreState state, int chunkBytes, int version)
    {
        _rent = rent;
        _chunkBytes = chunkBytes;
        Writer = new RdbWriter(rent(), compresses) { Version = version };
        File = new RdbFileWriter(Writer, state, FlushIfFull);
    }

    public RdbWriter Writer { get; }

    public RdbFileWriter File { get; }

    /// <summary>Gets a value indicating whether all data for this section has been written.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Queues the current buffer for output and starts a new one if the buffer has reached the chunk size.</summary>
    public void FlushIfFull()
    {
        if (Writer.Target.Count >= _chunkBytes)
        {
            _full.Enqueue(Writer.Target);
            Writer.Target = _rent();
        }
    }

    /// <summary>Marks the section as complete and queues its last buffer for output.</summary>
    public void Complete()
    {
        IsComplete = true;
        _full.Enqueue(Writer.Target);
    }

    /// <summary>Moves the finished chunks to the specified queue.</summary>
    public void MoveTo(Queue<RdbBuffer> chunks)
    {
        while (_full.TryDequeue(out var chunk))
        {
            chunks.Enqueue(chunk);
        }
    }
}
