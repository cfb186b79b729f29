using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>Trims a stream according to a <see cref="ReferencePolicy"/>, and propagates the exact result.</summary>
internal static class Trimming
{
    /// <summary>Trims the stream and returns the number of entries removed.</summary>
    public static long Trim(CommandContext context, StreamValue stream, in StreamTrim trim, ReferencePolicy policy)
    {
        context.Propagation.Replace();
        var lastRemoved = StreamId.Zero;
        var removed = policy == ReferencePolicy.Keep ? stream.Trim(trim) : TrimEach(context, stream, trim, policy, out lastRemoved);
        if (removed > 0)
        {
            Propagate(context, stream, lastRemoved);
        }

        return removed;
    }

    private static long TrimEach(
        CommandContext context, StreamValue stream, in StreamTrim trim, ReferencePolicy policy, out StreamId lastRemoved)
    {
        var (acknowledgments, latest) = (new Acknowledgments(stream), StreamId.Zero);
        var last = policy == ReferencePolicy.Acknowledged && stream.Groups.All.Count > 0
            ? stream.Groups.All.Min(static group => group.LastId)
            : StreamId.Last;
        var removed = stream.Trim(trim, last, id =>
        {
            var isRemoved = acknowledgments.TryApply(policy, id);
            latest = isRemoved ? id : latest;
            return isRemoved;
        });
        acknowledgments.Propagate(context);
        lastRemoved = latest;
        return removed;
    }

    /// <summary>
    /// Propagates the trim as a plain XTRIM MAXLEN, which older Redis versions support. If the ACKED policy kept an entry that is older
    /// than a removed entry, the trim is propagated as an XTRIM with the ACKED option instead.
    /// </summary>
    private static void Propagate(CommandContext context, StreamValue stream, StreamId lastRemoved)
    {
        var hasSkipped = stream.Length > 0 && stream.FirstId < lastRemoved;
        var request = context.Propagation.Add(hasSkipped ? 6 : 5);
        request.WriteBulkString("XTRIM"u8);
        request.WriteBulkString(context[1]);
        if (hasSkipped && lastRemoved.TryNext(out var next))
        {
            request.WriteBulkString("MINID"u8);
            request.WriteBulkString("="u8);
            request.WriteStreamId(next);
        }
        else
        {
            request.WriteBulkString("MAXLEN"u8);
            request.WriteBulkString("="u8);
            request.WriteBulkInteger(hasSkipped ? 0 : stream.Length);
        }

        if (hasSkipped)
        {
            request.WriteBulkString("ACKED"u8);
        }
    }
}
