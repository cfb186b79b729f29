using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport.Sending;

namespace RaftNode.Raft.Transport.Codec;

/// <summary>Specifies the type of a Raft message. The numeric values are sent over the network, so they must not change.</summary>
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

/// <summary>Encodes and decodes Raft messages. Each message starts with <c>kind:u8 from:u64 to:u64 term:i64</c>.</summary>
internal static class MessageCodec
{
    /// <summary>Encodes a message without copying entry payloads or snapshot data.</summary>
    /// <exception cref="ArgumentException">The message can't be encoded.</exception>
    public static OutgoingMessage Encode(RaftMessage message)
    {
        var head = Write(message).Written;
        return message switch
        {
            AppendRequest request => new(MessagePriority.Bulk, head, [.. request.Entries.Select(entry => entry.Payload)]),
            SnapshotRequest request => new(MessagePriority.Bulk, head, [request.Data]),
            PreVoteRequest or PreVoteReply or VoteRequest or VoteReply or TransferRequest => new(MessagePriority.Vote, head, []),
            _ => new(MessagePriority.Urgent, head, []),
        };
    }

    /// <summary>Decodes a message. The result references the input buffer, so the caller must not reuse the buffer.</summary>
    /// <exception cref="PeerProtocolException">The data isn't a valid message.</exception>
    public static RaftMessage Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new MessageReader(bytes);
        var kind = (MessageKind)reader.Byte();
        var message = Read(kind, ref reader, reader.Id(), reader.Id(), reader.Number());
        reader.End();
        return message;
    }

    private static MessageWriter Begin(MessageKind kind, RaftMessage message) =>
        new MessageWriter().Byte((byte)kind).Id(message.From).Id(message.To).Number(message.Term);

    /// <summary>Writes all fields of a message except entry payloads and snapshot data.</summary>
    private static MessageWriter Write(RaftMessage message) => message switch
    {
        PreVoteRequest request => Begin(MessageKind.PreVoteRequest, request).Position(request.Last),
        PreVoteReply reply => Begin(MessageKind.PreVoteReply, reply).Flag(reply.IsGranted),
        VoteRequest request => Begin(MessageKind.VoteRequest, request).Position(request.Last).Flag(request.IsTransfer),
        VoteReply reply => Begin(MessageKind.VoteReply, reply).Flag(reply.IsGranted),
        TransferRequest request => Begin(MessageKind.TransferRequest, request),
        AppendRequest request => EntriesCodec.Write(Begin(MessageKind.AppendRequest, request), request),
        AppendReply reply =>
            Begin(MessageKind.AppendReply, reply).Flag(reply.IsAccepted).Number(reply.Index).Position(reply.Hint).Flag(reply.IsRepairing),
        HeartbeatRequest request =>
            Begin(MessageKind.HeartbeatRequest, request).Number(request.Commit).Number(request.Round).Number(request.LeaderCommit),
        HeartbeatReply reply => Begin(MessageKind.HeartbeatReply, reply).Number(reply.Round),
        SnapshotRequest request => Begin(MessageKind.SnapshotRequest, request)
            .Position(request.Position).Number(request.Offset).Number(request.Total).LengthPrefixed(MemberSetCodec.Encode(request.Members)),
        SnapshotReply reply =>
            Begin(MessageKind.SnapshotReply, reply).Position(reply.Position).Byte((byte)reply.Progress).Number(reply.Offset),
        ReadIndexRequest request => Begin(MessageKind.ReadIndexRequest, request).Number(request.Number),
        ReadIndexReply reply => Begin(MessageKind.ReadIndexReply, reply).Number(reply.Number).Flag(reply.IsConfirmed).Number(reply.Index),
        _ => throw new ArgumentException($"Messages of type {message.GetType().Name} can't be encoded.", nameof(message)),
    };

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
        MessageKind.SnapshotRequest => ReadSnapshotRequest(ref reader, from, to, term),
        MessageKind.SnapshotReply => new SnapshotReply(from, to, term, reader.Position(), Progress(reader.Byte()), reader.Number()),
        MessageKind.ReadIndexRequest => new ReadIndexRequest(from, to, term, reader.Number()),
        MessageKind.ReadIndexReply => new ReadIndexReply(from, to, term, reader.Number(), reader.Flag(), reader.Number()),
        _ => throw new PeerProtocolException($"Unknown message type {(byte)kind}."),
    };

    /// <summary>Decodes the body of an InstallSnapshot message: <c>position offset:i64 total:i64 length:i32 members data</c>.</summary>
    private static SnapshotRequest ReadSnapshotRequest(ref MessageReader reader, ulong from, ulong to, long term)
    {
        var position = reader.Position();
        var offset = reader.Number();
        var total = reader.Number();
        var members = MessageReader.Members(reader.Take(reader.Count(minItemBytes: 1)).Span);
        var data = reader.TakeRest();
        return offset <= total - data.Length
            ? new SnapshotRequest(from, to, term, position, members, offset, total, data)
            : throw new PeerProtocolException($"A chunk of {data.Length} bytes at offset {offset} exceeds the snapshot size of {total}.");
    }

    /// <summary>Validates the status byte of a snapshot reply, whose body is <c>position progress:u8 offset:i64</c>.</summary>
    private static SnapshotProgress Progress(byte progress) =>
        (SnapshotProgress)progress is SnapshotProgress.Receiving or SnapshotProgress.Installed or SnapshotProgress.Failed
            ? (SnapshotProgress)progress
            : throw new PeerProtocolException($"Unknown snapshot status {progress}.");
}
