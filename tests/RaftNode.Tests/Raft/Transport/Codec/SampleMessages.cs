using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport.Sending;

namespace RaftNode.Tests.Raft.Transport.Codec;

/// <summary>Provides sample Raft messages of every kind.</summary>
internal static class SampleMessages
{
    public static IReadOnlyList<RaftMessage> OfEachKind { get; } =
    [
        new PreVoteRequest(1, 2, 3, new LogPosition(2, 10)),
        new PreVoteReply(1, 2, 3, IsGranted: true),
        new VoteRequest(1, 2, 3, new LogPosition(2, 10), IsTransfer: true),
        new VoteReply(1, 2, 3, IsGranted: false),
        new TransferRequest(1, 2, 3),
        new AppendRequest(1, 2, 3, new LogPosition(2, 10), 9, [Entry(2, 11, "abc"u8), Entry(3, 12, []), Entry(3, 13, "d"u8)]),
        new AppendReply(1, 2, 3, IsAccepted: false, 10, new LogPosition(1, 8), IsRepairing: true),
        new HeartbeatRequest(1, 2, 3, 9, 77) { LeaderCommit = 11 },
        new HeartbeatReply(1, 2, 3, 77),
        new SnapshotRequest(1, 2, 3, new LogPosition(2, 10), Members(1, 2, 3), 100, 1000, "part"u8.ToArray()),
        new SnapshotReply(1, 2, 3, new LogPosition(2, 10), SnapshotProgress.Receiving, 104),
        new ReadIndexRequest(1, 2, 3, 5),
        new ReadIndexReply(1, 2, 3, 5, IsConfirmed: true, 12),
    ];

    public static AppendRequest Append(ulong from, ulong to, int payloadBytes, long index = 1) =>
        new(
            from,
            to,
            1,
            new LogPosition(1, index - 1),
            0,
            [new LogEntry(new LogPosition(1, index), EntryKind.Data, new byte[payloadBytes])]);

    public static MemberSet Members(params ulong[] ids) => MemberSet.Create(ids.Select(id => new Member(
        id, new HostAndPort("127.0.0.1", 7000 + (int)id), new HostAndPort("127.0.0.1", 6000 + (int)id), MemberRole.Voter)));

    public static byte[] ToBytes(OutgoingMessage message)
    {
        var bytes = new byte[message.Length];
        message.Take(bytes);
        Assert.Equal(0, message.Length);
        return bytes;
    }

    private static LogEntry Entry(long term, long index, ReadOnlySpan<byte> payload) =>
        new(new LogPosition(term, index), payload.IsEmpty ? EntryKind.TermStart : EntryKind.Data, payload.ToArray());
}
