namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Tracks the part of the stream that replicas may get. A leader records changes before its group has committed them.</summary>
/// <param name="start">The offset at which the recording begins.</param>
internal sealed class CommittedOffset(long start)
{
    /// <summary>One mark for each proposal or ping that waits for a commit. The leader's limit of bytes in flight bounds them.</summary>
    private readonly Queue<(long Index, long Offset)> _marks = new();
    private long _marked = -1;

    public long Value { get; private set; } = start;

    /// <summary>Takes the end of the stream and the position of the data, both of the same moment.</summary>
    public void Advance(long end, LogProgress log)
    {
        if (log.Executed is { } index && end > _marked)
        {
            _marks.Enqueue((index, end));
            _marked = end;
        }

        while (_marks.TryPeek(out var mark) && mark.Index <= log.Committed)
        {
            Value = _marks.Dequeue().Offset;
        }
    }
}
