using System.Buffers.Text;
using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>Parses and writes stream IDs.</summary>
internal static class StreamIds
{
    /// <summary>The maximum length of a stream ID argument, in bytes. Redis uses the same limit.</summary>
    private const int MaxTextBytes = 127;

    public static ReadOnlySpan<byte> Invalid => "ERR Invalid stream ID specified as stream command argument"u8;

    /// <summary>Parses a stream ID, or replies with an error. If the sequence number is omitted, it defaults to 0.</summary>
    public static bool TryRead(CommandContext context, int index, out StreamId id)
    {
        if (TryParse(context[index], 0, out id))
        {
            return true;
        }

        context.Fail(Invalid);
        return false;
    }

    /// <summary>Parses consecutive ID arguments, or replies with an error.</summary>
    public static bool TryReadAll(CommandContext context, int first, int count, out StreamId[] ids)
    {
        ids = new StreamId[count];
        for (var i = 0; i < count; i++)
        {
            if (!TryRead(context, first + i, out ids[i]))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>
    /// Parses <c>numids</c> and checks that at least that many arguments follow. On failure, replies with one of the given errors.
    /// </summary>
    public static bool TryReadCount(
        CommandContext context, int index, ReadOnlySpan<byte> notPositive, ReadOnlySpan<byte> tooMany, out int count)
    {
        count = 0;
        if (!context.TryReadAtLeast(index, 1, notPositive, out var number))
        {
            return false;
        }

        if (number >= context.Count - index)
        {
            context.Fail(tooMany);
            return false;
        }

        count = (int)number;
        return true;
    }

    /// <summary>
    /// Parses the start of an ID range, or replies with an error. Accepts <c>-</c> for the minimum ID and a <c>(</c> prefix for an
    /// exclusive bound.
    /// </summary>
    public static bool TryReadFirst(CommandContext context, int index, out StreamId id)
    {
        if (!TryReadBound(context, index, 0, out id, out var isOpen))
        {
            return false;
        }

        if (isOpen && !id.TryNext(out id))
        {
            context.Fail("ERR invalid start ID for the interval"u8);
            return false;
        }

        return true;
    }

    /// <summary>
    /// Parses the end of an ID range, or replies with an error. Accepts <c>+</c> for the maximum ID and a <c>(</c> prefix for an exclusive
    /// bound.
    /// </summary>
    public static bool TryReadLast(CommandContext context, int index, out StreamId id)
    {
        if (!TryReadBound(context, index, ulong.MaxValue, out id, out var isOpen))
        {
            return false;
        }

        if (isOpen && !id.TryPrevious(out id))
        {
            context.Fail("ERR invalid end ID for the interval"u8);
            return false;
        }

        return true;
    }

    /// <summary>Parses a stream ID, also accepting <c>-</c> and <c>+</c> for the minimum and maximum possible IDs.</summary>
    public static bool TryParseBound(ReadOnlySpan<byte> text, ulong missingSequence, out StreamId id)
    {
        if (text is [(byte)'-'] or [(byte)'+'])
        {
            id = text[0] == (byte)'-' ? StreamId.Zero : StreamId.Last;
            return true;
        }

        return TryParse(text, missingSequence, out id);
    }

    /// <summary>Parses a stream ID such as <c>1526919030474-55</c>. The sequence number is optional.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, ulong missingSequence, out StreamId id)
    {
        id = default;
        if (text.Length > MaxTextBytes)
        {
            return false;
        }

        var dash = text.IndexOf((byte)'-');
        var sequence = missingSequence;
        if (!TryParseNumber(dash < 0 ? text : text[..dash], out var milliseconds)
            || (dash >= 0 && !TryParseNumber(text[(dash + 1)..], out sequence)))
        {
            return false;
        }

        id = new StreamId(milliseconds, sequence);
        return true;
    }

    /// <summary>Parses a stream ID that has already been validated.</summary>
    public static StreamId ParseValidated(ReadOnlySpan<byte> text) =>
        TryParse(text, 0, out var id)
            ? id
            : throw new ArgumentException("The stream ID is invalid and should have been rejected earlier.", nameof(text));

    /// <summary>Writes a stream ID to a reply as a bulk string.</summary>
    public static void WriteStreamId(this RedisLib.Resp.RespWriter reply, StreamId id)
    {
        Span<byte> text = stackalloc byte[StreamId.MaxTextBytes];
        reply.WriteBulkString(id.Text(text));
    }

    /// <summary>Writes a stream ID as an argument of a propagated command.</summary>
    public static void WriteStreamId(this EffectWriter request, StreamId id)
    {
        Span<byte> text = stackalloc byte[StreamId.MaxTextBytes];
        request.WriteBulkString(id.Text(text));
    }

    private static bool TryReadBound(CommandContext context, int index, ulong missingSequence, out StreamId id, out bool isOpen)
    {
        var text = context[index];
        isOpen = text is [(byte)'(', _, ..];
        if (isOpen ? TryParse(text[1..], missingSequence, out id) : TryParseBound(text, missingSequence, out id))
        {
            return true;
        }

        context.Fail(Invalid);
        return false;
    }

    private static bool TryParseNumber(ReadOnlySpan<byte> text, out ulong number) =>
        Utf8Parser.TryParse(text, out number, out var length) && length == text.Length;
}
