using RaftNode.Raft.Messages;
using RaftNode.Transport.Sending;

namespace RaftNode.Transport.Codec;

/// <summary>The kind of a message. The numbers stand on the wire and never change.</summary>
internal enum MessageKind : byte
{
    PreVoteRequest = 1,
    PreVoteReply = 2,
    VoteRequest = 3,
    VoteReply = 4,
    TransferRequest = 5,
    AppendRequest = 6,
    AppendReply = 7,
    HeartbeatRequest = 8,
    HeartbeatReply = 9,
    SnapshotRequest = 10,
    SnapshotReply = 11,
    ReadIndexRequest = 12,
    ReadIndexReply = 13,
}

/// <summary>Messages as bytes, and back.</summary>
internal static class MessageCodec
{
    /// <summary>The bytes of a message. Those of entries and of snapshots are not copied.</summary>
    /// <exception cref="ArgumentException">It is no message that can be sent.</exception>
    public static OutgoingMessage Encode(RaftMessage message)
    {
        var kind = KindOf(message);
        var writer = new MessageWriter(kind, message);
        Write(writer, message);
        return new OutgoingMessage((byte)kind, PrecedenceOf(kind), writer.Written, PayloadsOf(message));
    }

    /// <summary>Reads a message. Entries point into the given memory, which must not be reused.</summary>
    /// <exception cref="PeerProtocolException">The bytes are no message.</exception>
    public static RaftMessage Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new MessageReader(bytes);
        var kind = (MessageKind)reader.Byte();
        var message = Read(kind, ref reader, reader.Id(), reader.Id(), reader.Number());
        reader.End();
        return message;
    }

    private static MessageKind KindOf(RaftMessage message) => message switch
    {
        PreVoteRequest => MessageKind.PreVoteRequest,
        PreVoteReply => MessageKind.PreVoteReply,
        VoteRequest => MessageKind.VoteRequest,
        VoteReply => MessageKind.VoteReply,
        TransferRequest => MessageKind.TransferRequest,
        AppendRequest => MessageKind.AppendRequest,
        AppendReply => MessageKind.AppendReply,
        HeartbeatRequest => MessageKind.HeartbeatRequest,
        HeartbeatReply => MessageKind.HeartbeatReply,
        SnapshotRequest => MessageKind.SnapshotRequest,
        SnapshotReply => MessageKind.SnapshotReply,
        ReadIndexRequest => MessageKind.ReadIndexRequest,
        ReadIndexReply => MessageKind.ReadIndexReply,
        _ => throw new ArgumentException($"a {message.GetType().Name} has no form in bytes", nameof(message)),
    };

    private static Precedence PrecedenceOf(MessageKind kind) => kind switch
    {
        MessageKind.PreVoteRequest or MessageKind.PreVoteReply or MessageKind.VoteRequest or MessageKind.VoteReply
            or MessageKind.TransferRequest => Precedence.Vote,
        MessageKind.AppendRequest or MessageKind.SnapshotRequest => Precedence.Bulk,
        _ => Precedence.Urgent,
    };

    private static IReadOnlyList<ReadOnlyMemory<byte>> PayloadsOf(RaftMessage message) => message switch
    {
        AppendRequest { Entries.Count: > 0 } request => [.. request.Entries.Select(entry => entry.Payload)],
        SnapshotRequest request => [request.Data],
        _ => [],
    };

    private static void Write(MessageWriter writer, RaftMessage message)
    {
        switch (message)
        {
            case PreVoteRequest request:
                writer.Position(request.Last);
                break;
            case PreVoteReply reply:
                writer.Flag(reply.IsGranted);
                break;
            case VoteRequest request:
                writer.Position(request.Last);
                writer.Flag(request.IsTransfer);
                break;
            case VoteReply reply:
                writer.Flag(reply.IsGranted);
                break;
            case AppendRequest request:
                EntriesCodec.Write(writer, request);
                break;
            case AppendReply reply:
                writer.Flag(reply.IsAccepted);
                writer.Number(reply.Index);
                writer.Position(reply.Hint);
                writer.Flag(reply.IsRepairing);
                break;
            case HeartbeatRequest request:
                writer.Number(request.Commit);
                writer.Number(request.Round);
                writer.Number(request.LeaderCommit);
                break;
            case HeartbeatReply reply:
                writer.Number(reply.Round);
                break;
            case SnapshotRequest request:
                SnapshotsCodec.Write(writer, request);
                break;
            case SnapshotReply reply:
                SnapshotsCodec.Write(writer, reply);
                break;
            case ReadIndexRequest request:
                writer.Number(request.Number);
                break;
            case ReadIndexReply reply:
                writer.Number(reply.Number);
                writer.Flag(reply.IsConfirmed);
                writer.Number(reply.Index);
                break;
        }
    }

    private static RaftMessage Read(MessageKind kind, ref MessageReader reader, ulong from, ulong to, long term) => kind switch
    {
        MessageKind.PreVoteRequest => new PreVoteRequest(from, to, term, reader.Position()),
        MessageKind.PreVoteReply => new PreVoteReply(from, to, term, reader.Flag()),
        MessageKind.VoteRequest => new VoteRequest(from, to, term, reader.Position(), reader.Flag()),
        MessageKind.VoteReply => new VoteReply(from, to, term, reader.Flag()),
        MessageKind.TransferRequest => new TransferRequest(from, to, term),
        MessageKind.AppendRequest => EntriesCodec.Read(ref reader, from, to, term),
        MessageKind.AppendReply => new AppendReply(from, to, term, reader.Flag(), reader.Number(), reader.Position(), reader.Flag()),
        MessageKind.HeartbeatRequest =>
            new HeartbeatRequest(from, to, term, reader.Number(), reader.Number()) { LeaderCommit = reader.Number() },
        MessageKind.HeartbeatReply => new HeartbeatReply(from, to, term, reader.Number()),
        MessageKind.SnapshotRequest => SnapshotsCodec.ReadRequest(ref reader, from, to, term),
        MessageKind.SnapshotReply => SnapshotsCodec.ReadReply(ref reader, from, to, term),
        MessageKind.ReadIndexRequest => new ReadIndexRequest(from, to, term, reader.Number()),
        MessageKind.ReadIndexReply => new ReadIndexReply(from, to, term, reader.Number(), reader.Flag(), reader.Number()),
        _ => throw new PeerProtocolException($"a message's kind is {(byte)kind}, which is unknown"),
    };
}
