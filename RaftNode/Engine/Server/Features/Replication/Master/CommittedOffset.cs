namespace RaftNode.Server.Features.Replication.Master;

/// <summary>
/// Tracks the offset up to which the replication stream is committed and can be sent to replicas. A Raft leader adds changes to the stream
/// before they commit.
/// </summary>
/// <param name="start">The offset at which recording starts.</param>
internal sealed class CommittedOffset(long start)
{
    /// <summary>
    /// The log index and stream offset of each uncommitted proposal or ping. The leader's limit on in-flight bytes bounds the size of this
    /// queue.
    /// </summary>
    private readonly Queue<(long Index, long Offset)> _marks = new();
    private long _marked = -1;

    public long Value { get; private set; } = start;

    /// <summary>Advances the committed offset. The stream's end offset and the log progress must be captured at the same time.</summary>
    public void Advance(long end, LogProgress log)
    {
        if (log.Applied is { } index && end > _marked)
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
