using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

public sealed class SnapshotTests
{
    private static readonly LogPosition Position = new(2, 5);

    [Fact]
    public void Chunks_are_delivered_in_order_and_acknowledged_with_the_received_offset()
    {
        var node = new TestNode();
        Assert.Equal(4, node.Exchange<SnapshotReply>(Chunk(0, "abcd")).Offset);
        Assert.Equal(8, node.Exchange<SnapshotReply>(Chunk(4, "efgh")).Offset);
        Assert.False(node.Raft.IsLoading);
        Assert.Equal(10, node.Exchange<SnapshotReply>(Chunk(8, "ij")).Offset);

        Assert.True(node.Raft.IsLoading);
        Assert.Equal([0, 4, 8], node.ReceivedChunks.Select(chunk => chunk.Offset));
        Assert.Equal([false, false, true], node.ReceivedChunks.Select(chunk => chunk.IsLast));
    }

    /// <summary>Scenario B6: snapshot chunks are lost, duplicated and reordered.</summary>
    [Fact]
    public void B6_out_of_order_chunks_are_ignored()
    {
        var node = new TestNode();
        Assert.Equal(0, node.Exchange<SnapshotReply>(Chunk(4, "efgh")).Offset);
        node.Receive(Chunk(0, "abcd"));
        Assert.Equal(4, node.Exchange<SnapshotReply>(Chunk(0, "abcd")).Offset);
        Assert.Equal(4, node.Exchange<SnapshotReply>(Chunk(8, "ij")).Offset);
        node.Receive(Chunk(4, "efgh"));
        Assert.Equal(8, node.Exchange<SnapshotReply>(Chunk(0, "abcd")).Offset);

        Assert.Equal([0, 4], node.ReceivedChunks.Select(chunk => chunk.Offset));
    }

    /// <summary>Scenario B6: two leaders may serialize the same snapshot to different bytes.</summary>
    [Fact]
    public void B6_chunks_from_two_leaders_are_not_combined()
    {
        var node = new TestNode();
        node.Receive(Chunk(0, "abcd"));
        Assert.Equal(0, node.Exchange<SnapshotReply>(Chunk(4, "efgh") with { From = 3, Term = 4 }).Offset);
        Assert.Equal(4, node.Exchange<SnapshotReply>(Chunk(0, "ABCD") with { From = 3, Term = 4 }).Offset);
        Assert.Equal([0, 0], node.ReceivedChunks.Select(chunk => chunk.Offset));
    }

    /// <summary>Scenarios B6 and B12: a failure to store a chunk is attributed to the current snapshot transfer.</summary>
    [Fact]
    public void B6_a_first_chunk_from_a_newer_leader_replaces_one_from_an_older_leader()
    {
        var node = new TestNode();
        var later = new LogPosition(3, 7);
        node.Raft.Receive(Chunk(0, "abcd"), node.Now);
        node.Raft.Receive(Chunk(0, "ABCD") with { From = 3, Term = 4, Position = later }, node.Now);

        Assert.Equal(later, Assert.Single(node.Raft.TakeEffects().ReceivedSnapshotChunks).Content.Position);
        node.Raft.SnapshotFailed(later);
        node.DrainEffects();
        Assert.Equal((3UL, SnapshotProgress.Failed), node.TakeSent<SnapshotReply>().Select(reply => (reply.To, reply.Progress)).Last());
    }

    [Fact]
    public void A_snapshot_replaces_the_log_and_is_acknowledged_once_the_reset_is_persisted()
    {
        var node = CreateLoading();
        node.HasFastDisk = false;
        node.Raft.SnapshotInstalled(Position);
        node.DrainEffects();
        Assert.Empty(node.TakeSent<SnapshotReply>());
        node.Persist();

        var reply = Assert.Single(node.TakeSent<SnapshotReply>());
        Assert.Equal((SnapshotProgress.Installed, Position), (reply.Progress, reply.Position));
        Assert.Equal((Position, Position, 5, 5), (node.Raft.Last, node.Raft.LogStart, node.Raft.Commit, node.Raft.Applied));
    }

    /// <summary>Scenario F1: if the conflicting entries were kept, the follower would reject every later append.</summary>
    [Fact]
    public void F1_installing_a_snapshot_discards_a_conflicting_log()
    {
        var node = CreateLoading(TestNode.Log(3, term: 1, 1, 1, 1, 1, 1, 1));
        node.Raft.SnapshotInstalled(Position);
        var effects = node.Raft.TakeEffects();
        Assert.Equal(Position, effects.Reset);
        Assert.Equal(Position, node.Raft.Last);
        node.Raft.ReportPersisted(effects.Write);
        node.DrainEffects();
        Assert.Equal(6, node.Exchange<AppendReply>(new AppendRequest(2, 1, 3, Position, 5, [TestNode.Entry(3, 6)])).Index);
    }

    [Fact]
    public void A_snapshot_that_matches_the_log_keeps_the_later_entries()
    {
        var node = CreateLoading(TestNode.Log(3, term: 2, 2, 2, 2, 2, 2, 2));
        node.Raft.SnapshotInstalled(Position);

        Assert.Null(node.Raft.TakeEffects().Reset);
        Assert.Equal((Position, new LogPosition(2, 7)), (node.Raft.LogStart, node.Raft.Last));
    }

    /// <summary>Scenario F3: using the membership from overwritten entries could create quorums that don't overlap.</summary>
    [Fact]
    public void F3_the_membership_comes_from_the_snapshot_and_not_from_the_replaced_log()
    {
        var bootstrap = RecoveredState.Bootstrap(TestNode.Voters(3));
        var uncommitted = new LogEntry(new LogPosition(1, 2), EntryKind.Members, MemberSetCodec.Encode(TestNode.Voters(4)));
        var node = CreateLoading(bootstrap with { Entries = [.. bootstrap.Entries, uncommitted] });
        Assert.Equal(4, node.Raft.Members.VoterCount);
        node.Raft.SnapshotInstalled(Position);

        Assert.Equal(TestNode.Voters(5), node.Raft.Members);
        Assert.True(node.Raft.AreMembersCommitted);
        Assert.Equal(new SnapshotMetadata(Position, TestNode.Voters(5)), node.Raft.Snapshot);
    }

    /// <summary>Scenario B6: the log must not change while a snapshot is replacing the state machine.</summary>
    [Fact]
    public void B6_nothing_is_appended_or_committed_while_a_snapshot_is_loading()
    {
        var node = CreateLoading(TestNode.Log(3, term: 2, 2, 2, 2));
        node.Sent.Clear();
        node.Receive(new AppendRequest(2, 1, 3, new LogPosition(2, 4), 4, [TestNode.Entry(3, 5)]));
        node.Receive(new HeartbeatRequest(2, 1, 3, 4, 1));
        Assert.IsType<HeartbeatReply>(Assert.Single(node.Sent));
        Assert.Equal((4, 0), (node.Raft.Last.Index, node.Raft.Commit));
        node.Sent.Clear();
        node.Wait(5000);
        Assert.Empty(node.Sent);
    }

    [Fact]
    public void A_snapshot_that_cannot_be_loaded_leaves_everything_as_it_was()
    {
        var node = CreateLoading();
        node.Sent.Clear();
        node.Raft.SnapshotFailed(Position);
        node.DrainEffects();

        Assert.Equal(SnapshotProgress.Failed, Assert.Single(node.TakeSent<SnapshotReply>()).Progress);
        Assert.Equal((false, 1), (node.Raft.IsLoading, node.Raft.Last.Index));
        Assert.Equal(4, node.Exchange<SnapshotReply>(Chunk(0, "abcd")).Offset);
    }

    /// <summary>Scenario B12: the disk may fill up before the whole snapshot has arrived.</summary>
    [Fact]
    public void B12_a_snapshot_transfer_restarts_if_a_chunk_cannot_be_stored()
    {
        var node = new TestNode();
        Assert.Equal(4, node.Exchange<SnapshotReply>(Chunk(0, "abcd")).Offset);
        node.Sent.Clear();
        node.Raft.SnapshotFailed(Position);
        node.DrainEffects();

        Assert.Equal(SnapshotProgress.Failed, Assert.Single(node.TakeSent<SnapshotReply>()).Progress);
        Assert.Equal(0, node.Exchange<SnapshotReply>(Chunk(4, "efgh")).Offset);
        Assert.Equal(4, node.Exchange<SnapshotReply>(Chunk(0, "abcd")).Offset);
    }

    [Fact]
    public void A_snapshot_of_already_committed_entries_is_acknowledged_but_not_installed()
    {
        var node = new TestNode(recovered: TestNode.Log(3, term: 2, 2, 2, 2, 2));
        node.Receive(new AppendRequest(2, 1, 2, Position, 5, []));

        Assert.Equal(SnapshotProgress.Installed, node.Exchange<SnapshotReply>(Chunk(0, "abcd")).Progress);
        Assert.Empty(node.ReceivedChunks);
    }

    [Fact]
    public void A_follower_that_needs_compacted_entries_is_sent_the_snapshot_in_chunks()
    {
        var node = CreateCompacted();
        node.Receive(new AppendReply(3, 1, node.Raft.Term, IsAccepted: false, 1, LogPosition.Origin, IsRepairing: false));
        var wanted = Assert.Single(node.ChunkRequests);
        Assert.Equal((3UL, 3, 0), (wanted.To, wanted.Position.Index, wanted.Offset));
        Send(node, offset: 0, "abcd", total: 6);
        Send(node, offset: 0, "abcd", total: 6);
        var request = Assert.Single(node.TakeSent<SnapshotRequest>());
        Assert.Equal((0, 6, TestNode.Voters(3)), (request.Offset, request.Total, request.Members));
        Reply(node, SnapshotProgress.Receiving, 4);
        Assert.Equal(4, node.ChunkRequests[^1].Offset);
        Send(node, offset: 4, "ef", total: 6);
        Reply(node, SnapshotProgress.Receiving, 6);
        Reply(node, SnapshotProgress.Installed, 6);

        Assert.Equal(3, Assert.Single(node.Raft.Progress, progress => progress.Id == 3).Match);
        node.TakeSent<AppendRequest>();
        node.Propose();
        Assert.Equal(4, Assert.Single(node.TakeSent<AppendRequest>(), append => append.To == 3).LastIndex);
    }

    [Fact]
    public void A_lost_chunk_is_resent_and_the_transfer_restarts_if_the_follower_lost_its_progress()
    {
        var node = CreateCompacted();
        node.Receive(new AppendReply(3, 1, node.Raft.Term, IsAccepted: false, 1, LogPosition.Origin, IsRepairing: false));
        Send(node, 0, "abcd", 6);
        node.ChunkRequests.Clear();
        for (var i = 0; i < 5; i++)
        {
            node.Wait(60);
            node.ReplyToHeartbeats(2);
        }

        Assert.Equal(0, Assert.Single(node.ChunkRequests).Offset);
        Send(node, 0, "abcd", 6);
        Reply(node, SnapshotProgress.Receiving, 4);
        Assert.Equal(4, node.ChunkRequests[^1].Offset);
        Reply(node, SnapshotProgress.Receiving, 0);
        Assert.Equal(0, node.ChunkRequests[^1].Offset);
    }

    [Fact]
    public void A_snapshot_that_failed_on_the_follower_is_retried_after_a_delay()
    {
        var node = CreateCompacted();
        node.Receive(new AppendReply(3, 1, node.Raft.Term, IsAccepted: false, 1, LogPosition.Origin, IsRepairing: false));
        Send(node, 0, "abcd", 4);
        node.ChunkRequests.Clear();
        Reply(node, SnapshotProgress.Failed, 0);
        Assert.Empty(node.ChunkRequests);
        node.Wait(60);
        node.ReplyToHeartbeats(3);

        Assert.Single(node.ChunkRequests);
    }

    [Fact]
    public void Unreadable_entries_that_no_snapshot_covers_trigger_a_new_snapshot()
    {
        var node = TestNode.CreateLeader(settings: TestNode.FastSettings with { CachedBytes = 0 });
        node.Acknowledge(2, 2);
        node.Propose();
        node.Acknowledge(2, 3);
        node.Raft.ReportPersisted(node.Written);
        node.Raft.Receive(new AppendReply(3, 1, node.Raft.Term, IsAccepted: false, 1, LogPosition.Origin, IsRepairing: false), node.Now);

        Assert.True(node.Raft.TakeEffects().IsSnapshotNeeded);
    }

    [Fact]
    public void Only_persisted_entries_covered_by_a_snapshot_are_compacted()
    {
        var node = TestNode.CreateLeader();
        node.HasFastDisk = false;
        node.Propose();
        node.Acknowledge(2, 3);
        node.Acknowledge(3, 3);
        Assert.Equal(3, node.Raft.Applied);
        node.Raft.SnapshotTaken(3);
        Assert.Equal(2, node.Raft.Compact(3));
        node.Persist();
        Assert.Equal(3, node.Raft.Compact(99));
        Assert.Throws<InvariantException>(() => node.Raft.SnapshotTaken(4));
    }

    private static TestNode CreateLoading(RecoveredState? recovered = null)
    {
        var node = new TestNode(recovered: recovered);
        node.Receive(Chunk(0, "abcdefghij"));
        Assert.True(node.Raft.IsLoading);
        node.Sent.Clear();
        return node;
    }

    private static TestNode CreateCompacted()
    {
        var node = TestNode.CreateLeader();
        node.Propose();
        node.Acknowledge(2, 3);
        node.Raft.SnapshotTaken(3);
        node.Raft.Compact(3);
        return node;
    }

    private static SnapshotRequest Chunk(long offset, string data) =>
        new(2, 1, 3, Position, TestNode.Voters(5), offset, Total: 10, System.Text.Encoding.ASCII.GetBytes(data));

    private static void Send(TestNode node, long offset, string data, long total)
    {
        node.Raft.SendSnapshotChunk(
            new SnapshotChunk(3, node.Raft.Snapshot.Position, offset, total, System.Text.Encoding.ASCII.GetBytes(data)));
        node.DrainEffects();
    }

    private static void Reply(TestNode node, SnapshotProgress progress, long offset) =>
        node.Receive(new SnapshotReply(3, 1, node.Raft.Term, node.Raft.Snapshot.Position, progress, offset));
}
