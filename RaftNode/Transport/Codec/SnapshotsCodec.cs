using RaftNode.Raft.Membership;
using RaftNode.Raft.Messages;

namespace RaftNode.Transport.Codec;

/// <summary>
/// Parts of snapshots, and what is answered: <c>position offset:i64 total:i64 length:i32 members data</c>, <c>position progress:u8
/// offset:i64</c>.
/// </summary>
internal static class SnapshotsCodec
{
    /// <summary>Writes all but the data.</summary>
    public static void Write(MessageWriter writer, SnapshotRequest request)
    {
        writer.Position(request.Position);
        writer.Number(request.Offset);
        writer.Number(request.Total);
        writer.Bytes(MemberSetCodec.Encode(request.Members));
    }

    public static void Write(MessageWriter writer, SnapshotReply reply)
    {
        writer.Position(reply.Position);
        writer.Byte((byte)reply.Progress);
        writer.Number(reply.Offset);
    }

    public static SnapshotRequest ReadRequest(ref MessageReader reader, ulong from, ulong to, long term)
    {
        var position = reader.Position();
        var offset = reader.Number();
        var total = reader.Number();
        var members = MessageReader.Members(reader.Take(reader.Count(smallestBytes: 1)).Span);
        var data = reader.TakeRest();
        return offset <= total - data.Length
            ? new SnapshotRequest(from, to, term, position, members, offset, total, data)
            : throw new PeerProtocolException($"{data.Length} bytes at {offset} are more than a snapshot of {total}");
    }

    public static SnapshotReply ReadReply(ref MessageReader reader, ulong from, ulong to, long term) =>
        new(from, to, term, reader.Position(), Progress(reader.Byte()), reader.Number());

    private static SnapshotProgress Progress(byte progress) =>
        (SnapshotProgress)progress is SnapshotProgress.Receiving or SnapshotProgress.Installed or SnapshotProgress.Failed
            ? (SnapshotProgress)progress
            : throw new PeerProtocolException($"a snapshot's progress is {progress}, which is unknown");
}
