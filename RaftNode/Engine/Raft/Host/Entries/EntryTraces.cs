using System.Buffers.Binary;
using System.Diagnostics;

namespace RaftNode.Raft.Host.Entries;

/// <summary>
/// Encodes the trace contexts stored in a log entry, which let each node add spans to the originating traces. Trace contexts are ignored
/// when the entry is applied.
/// </summary>
/// <remarks>
/// Most entries have no traces. An entry with traces has its own format version: <c>version (1), time (8), length (4), then for each trace
/// the trace ID (16) and the leader's span ID (8), then runs of requests</c>.
/// </remarks>
internal static class EntryTraces
{
    /// <summary>
    /// The format version of a payload that contains traces. Older servers reject it and report that they need to be upgraded.
    /// </summary>
    public const byte Version = 2;

    private const int TraceIdBytes = 16;
    private const int TraceBytes = TraceIdBytes + sizeof(long);

    public static bool HasTraces(ReadOnlySpan<byte> payload) =>
        payload.Length > EntryWriter.HeaderBytes && payload[0] == Version && GetEnd(payload) is not null;

    /// <summary>
    /// Returns the offset at which the requests start in a payload that contains traces, or null if the payload is truncated.
    /// </summary>
    public static int? GetEnd(ReadOnlySpan<byte> payload)
    {
        var rest = payload[EntryWriter.HeaderBytes..];
        var length = rest.Length < sizeof(int) ? -1 : BinaryPrimitives.ReadInt32LittleEndian(rest);
        return length >= 0 && length <= rest.Length - sizeof(int) ? EntryWriter.HeaderBytes + sizeof(int) + length : null;
    }

    public static ActivityContext[] Read(ReadOnlySpan<byte> payload)
    {
        var bytes = payload[(EntryWriter.HeaderBytes + sizeof(int))..GetEnd(payload)!.Value];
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

    /// <summary>Returns a copy of a payload with one or more trace contexts inserted before the requests.</summary>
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
