using System.Buffers.Binary;
using System.Diagnostics;

namespace RaftNode.Raft.Host.Entries;

/// <summary>The traces of an entry's changes, to which each member adds its spans. Execution skips them.</summary>
/// <remarks>
/// An entry with traces has a version of its own, and they stand before all requests: <c>version (1), time (8), length (4), then for each
/// trace its id (16) and that of the leader's span (8), then runs of requests</c>. Most entries have none.
/// </remarks>
internal static class EntryTraces
{
    /// <summary>The first byte of a payload with traces: a server that does not know them says that it is too old.</summary>
    public const byte Version = 2;

    private const int TraceIdBytes = 16;
    private const int TraceBytes = TraceIdBytes + sizeof(long);

    public static bool AreIn(ReadOnlySpan<byte> payload) =>
        payload.Length > EntryWriter.HeaderBytes && payload[0] == Version && EndOf(payload) is not null;

    /// <summary>Returns the position at which the requests of an entry of this version begin; null when it is cut off before.</summary>
    public static int? EndOf(ReadOnlySpan<byte> payload)
    {
        var rest = payload[EntryWriter.HeaderBytes..];
        var length = rest.Length < sizeof(int) ? -1 : BinaryPrimitives.ReadInt32LittleEndian(rest);
        return length >= 0 && length <= rest.Length - sizeof(int) ? EntryWriter.HeaderBytes + sizeof(int) + length : null;
    }

    public static ActivityContext[] Read(ReadOnlySpan<byte> payload)
    {
        var bytes = payload[(EntryWriter.HeaderBytes + sizeof(int))..EndOf(payload)!.Value];
        var traces = new ActivityContext[bytes.Length / TraceBytes];
        for (var i = 0; i < traces.Length; i++, bytes = bytes[TraceBytes..])
        {
            traces[i] = new ActivityContext(
                ActivityTraceId.CreateFromBytes(bytes[..TraceIdBytes]),
                ActivitySpanId.CreateFromBytes(bytes[TraceIdBytes..TraceBytes]),
                ActivityTraceFlags.Recorded,
                isRemote: true);
        }

        return traces;
    }

    /// <summary>Returns a payload with at least one trace inserted before its requests.</summary>
    public static byte[] Insert(ReadOnlySpan<byte> payload, IReadOnlyList<ActivityContext> traces)
    {
        var length = traces.Count * TraceBytes;
        var whole = new byte[payload.Length + sizeof(int) + length];
        payload[..EntryWriter.HeaderBytes].CopyTo(whole);
        whole[0] = Version;
        var rest = whole.AsSpan(EntryWriter.HeaderBytes);
        BinaryPrimitives.WriteInt32LittleEndian(rest, length);
        rest = rest[sizeof(int)..];
        foreach (var trace in traces)
        {
            trace.TraceId.CopyTo(rest[..TraceIdBytes]);
            trace.SpanId.CopyTo(rest[TraceIdBytes..TraceBytes]);
            rest = rest[TraceBytes..];
        }

        payload[EntryWriter.HeaderBytes..].CopyTo(rest);
        return whole;
    }
}
