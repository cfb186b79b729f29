using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

public sealed class SnapshotTests
{
    private static readonly LogPosition Position = new(2, 5);

    [Fact]
    public void Parts_come_out_in_order_and_are_answered_with_what_is_there()
    {
        var member = new TestMember();
        Assert.Equal(4, member.Ask<SnapshotReply>(Part(0, "abcd")).Offset);
        Assert.Equal(8, member.Ask<SnapshotReply>(Part(4, "efgh")).Offset);
        Assert.False(member.Raft.IsLoading);
        Assert.Equal(10, member.Ask<SnapshotReply>(Part(8, "ij")).Offset);

        Assert.True(member.Raft.IsLoading);
        Assert.Equal([0, 4, 8], member.Parts.Select(part => part.Offset));
        Assert.Equal([false, false, true], member.Parts.Select(part => part.IsLast));
    }

    /// <summary>Scenario B6: snapshot chunks are lost, duplicated and reordered.</summary>
    [Fact]
    public void B6_parts_that_are_not_the_next_change_nothing()
    {
        var member = new TestMember();
        Assert.Equal(0, member.Ask<SnapshotReply>(Part(4, "efgh")).Offset);
        member.Receive(Part(0, "abcd"));
        Assert.Equal(4, member.Ask<SnapshotReply>(Part(0, "abcd")).Offset);
        Assert.Equal(4, member.Ask<SnapshotReply>(Part(8, "ij")).Offset);
        member.Receive(Part(4, "efgh"));
        Assert.Equal(8, member.Ask<SnapshotReply>(Part(0, "abcd")).Offset);

        Assert.Equal([0, 4], member.Parts.Select(part => part.Offset));
    }

    /// <summary>Scenario B6: two leaders may serialize the same snapshot to different bytes.</summary>
    [Fact]
    public void B6_parts_of_two_leaders_are_not_put_together()
    {
        var member = new TestMember();
        member.Receive(Part(0, "abcd"));
        Assert.Equal(0, member.Ask<SnapshotReply>(Part(4, "efgh") with { From = 3, Term = 4 }).Offset);
        Assert.Equal(4, member.Ask<SnapshotReply>(Part(0, "ABCD") with { From = 3, Term = 4 }).Offset);
        Assert.Equal([0, 0], member.Parts.Select(part => part.Offset));
    }

    /// <summary>Scenarios B6 and B12: a failure to store a chunk is attributed to the current snapshot transfer.</summary>
    [Fact]
    public void B6_of_the_first_parts_of_two_leaders_only_the_later_one_is_kept_or_fails()
    {
        var member = new TestMember();
        var later = new LogPosition(3, 7);
        member.Raft.Receive(Part(0, "abcd"), member.Now);
        member.Raft.Receive(Part(0, "ABCD") with { From = 3, Term = 4, Position = later }, member.Now);

        Assert.Equal(later, Assert.Single(member.Raft.TakeEffects().SnapshotPartsReceived).Content.Position);
        member.Raft.SnapshotFailed(later);
        member.Take();
        Assert.Equal((3UL, SnapshotProgress.Failed), member.TakeSent<SnapshotReply>().Select(reply => (reply.To, reply.Progress)).Last());
    }

    [Fact]
    public void A_snapshot_takes_the_place_of_the_log_and_is_acknowledged_once_that_is_on_disk()
    {
        var member = Loaded();
        member.HasFastDisk = false;
        member.Raft.SnapshotInstalled(Position);
        member.Take();
        Assert.Empty(member.TakeSent<SnapshotReply>());
        member.Persist();

        var reply = Assert.Single(member.TakeSent<SnapshotReply>());
        Assert.Equal((SnapshotProgress.Installed, Position), (reply.Progress, reply.Position));
        Assert.Equal((Position, Position, 5, 5), (member.Raft.Last, member.Raft.LogStart, member.Raft.Commit, member.Raft.Applied));
    }

    /// <summary>Scenario F1: if the conflicting entries were kept, the follower would reject every later append.</summary>
    [Fact]
    public void F1_a_snapshot_over_a_log_that_parts_from_it_drops_the_log()
    {
        var member = Loaded(TestMember.Log(3, term: 1, 1, 1, 1, 1, 1, 1));
        member.Raft.SnapshotInstalled(Position);
        var effects = member.Raft.TakeEffects();
        Assert.Equal(Position, effects.Reset);
        Assert.Equal(Position, member.Raft.Last);
        member.Raft.Persisted(effects.Write);
        member.Take();
        Assert.Equal(6, member.Ask<AppendReply>(new AppendRequest(2, 1, 3, Position, 5, [TestMember.Entry(3, 6)])).Index);
    }

    [Fact]
    public void A_snapshot_that_fits_the_log_keeps_what_follows_it()
    {
        var member = Loaded(TestMember.Log(3, term: 2, 2, 2, 2, 2, 2, 2));
        member.Raft.SnapshotInstalled(Position);

        Assert.Null(member.Raft.TakeEffects().Reset);
        Assert.Equal((Position, new LogPosition(2, 7)), (member.Raft.LogStart, member.Raft.Last));
    }

    /// <summary>Scenario F3: using the membership from overwritten entries could create quorums that don't overlap.</summary>
    [Fact]
    public void F3_the_members_are_those_of_the_snapshot_and_not_of_the_log_that_it_replaces()
    {
        var founding = RecoveredState.Founding(TestMember.Voters(3));
        var uncommitted = new LogEntry(new LogPosition(1, 2), EntryKind.Members, MemberSetCodec.Encode(TestMember.Voters(4)));
        var member = Loaded(founding with { Entries = [.. founding.Entries, uncommitted] });
        Assert.Equal(4, member.Raft.Members.VoterCount);
        member.Raft.SnapshotInstalled(Position);

        Assert.Equal(TestMember.Voters(5), member.Raft.Members);
        Assert.True(member.Raft.AreMembersCommitted);
        Assert.Equal(new SnapshotContent(Position, TestMember.Voters(5)), member.Raft.Snapshot);
    }

    /// <summary>Scenario B6: the log must not change while a snapshot is replacing the state machine.</summary>
    [Fact]
    public void B6_nothing_is_taken_or_committed_while_a_snapshot_is_loaded()
    {
        var member = Loaded(TestMember.Log(3, term: 2, 2, 2, 2));
        member.Sent.Clear();
        member.Receive(new AppendRequest(2, 1, 3, new LogPosition(2, 4), 4, [TestMember.Entry(3, 5)]));
        member.Receive(new HeartbeatRequest(2, 1, 3, 4, 1));
        Assert.IsType<HeartbeatReply>(Assert.Single(member.Sent));
        Assert.Equal((4, 0), (member.Raft.Last.Index, member.Raft.Commit));
        member.Sent.Clear();
        member.Wait(5000);
        Assert.Empty(member.Sent);
    }

    [Fact]
    public void A_snapshot_that_cannot_be_loaded_leaves_everything_as_it_was()
    {
        var member = Loaded();
        member.Sent.Clear();
        member.Raft.SnapshotFailed(Position);
        member.Take();

        Assert.Equal(SnapshotProgress.Failed, Assert.Single(member.TakeSent<SnapshotReply>()).Progress);
        Assert.Equal((false, 1), (member.Raft.IsLoading, member.Raft.Last.Index));
        Assert.Equal(4, member.Ask<SnapshotReply>(Part(0, "abcd")).Offset);
    }

    /// <summary>Scenario B12: the disk may fill up before the whole snapshot has arrived.</summary>
    [Fact]
    public void B12_a_snapshot_whose_part_cannot_be_kept_is_begun_again()
    {
        var member = new TestMember();
        Assert.Equal(4, member.Ask<SnapshotReply>(Part(0, "abcd")).Offset);
        member.Sent.Clear();
        member.Raft.SnapshotFailed(Position);
        member.Take();

        Assert.Equal(SnapshotProgress.Failed, Assert.Single(member.TakeSent<SnapshotReply>()).Progress);
        Assert.Equal(0, member.Ask<SnapshotReply>(Part(4, "efgh")).Offset);
        Assert.Equal(4, member.Ask<SnapshotReply>(Part(0, "abcd")).Offset);
    }

    [Fact]
    public void A_snapshot_of_what_is_committed_here_is_acknowledged_and_not_taken()
    {
        var member = new TestMember(recovered: TestMember.Log(3, term: 2, 2, 2, 2, 2));
        member.Receive(new AppendRequest(2, 1, 2, Position, 5, []));

        Assert.Equal(SnapshotProgress.Installed, member.Ask<SnapshotReply>(Part(0, "abcd")).Progress);
        Assert.Empty(member.Parts);
    }

    [Fact]
    public void Who_lacks_entries_that_the_log_has_no_more_is_sent_the_snapshot_part_by_part()
    {
        var member = Compacted();
        member.Receive(new AppendReply(3, 1, member.Raft.Term, IsAccepted: false, 1, LogPosition.Origin, IsRepairing: false));
        var wanted = Assert.Single(member.Wanted);
        Assert.Equal((3UL, 3, 0), (wanted.To, wanted.Position.Index, wanted.Offset));
        Send(member, offset: 0, "abcd", total: 6);
        Send(member, offset: 0, "abcd", total: 6);
        var request = Assert.Single(member.TakeSent<SnapshotRequest>());
        Assert.Equal((0, 6, TestMember.Voters(3)), (request.Offset, request.Total, request.Members));
        Reply(member, SnapshotProgress.Receiving, 4);
        Assert.Equal(4, member.Wanted[^1].Offset);
        Send(member, offset: 4, "ef", total: 6);
        Reply(member, SnapshotProgress.Receiving, 6);
        Reply(member, SnapshotProgress.Installed, 6);

        Assert.Equal(3, Assert.Single(member.Raft.Progress, progress => progress.Id == 3).Match);
        member.TakeSent<AppendRequest>();
        member.Propose();
        Assert.Equal(4, Assert.Single(member.TakeSent<AppendRequest>(), append => append.To == 3).LastIndex);
    }

    [Fact]
    public void A_lost_part_is_sent_again_and_a_member_that_forgot_begins_anew()
    {
        var member = Compacted();
        member.Receive(new AppendReply(3, 1, member.Raft.Term, IsAccepted: false, 1, LogPosition.Origin, IsRepairing: false));
        Send(member, 0, "abcd", 6);
        member.Wanted.Clear();
        for (var i = 0; i < 5; i++)
        {
            member.Wait(60);
            member.AnswerHeartbeats(2);
        }

        Assert.Equal(0, Assert.Single(member.Wanted).Offset);
        Send(member, 0, "abcd", 6);
        Reply(member, SnapshotProgress.Receiving, 4);
        Assert.Equal(4, member.Wanted[^1].Offset);
        Reply(member, SnapshotProgress.Receiving, 0);
        Assert.Equal(0, member.Wanted[^1].Offset);
    }

    [Fact]
    public void A_snapshot_that_failed_there_is_tried_again_but_not_at_once()
    {
        var member = Compacted();
        member.Receive(new AppendReply(3, 1, member.Raft.Term, IsAccepted: false, 1, LogPosition.Origin, IsRepairing: false));
        Send(member, 0, "abcd", 4);
        member.Wanted.Clear();
        Reply(member, SnapshotProgress.Failed, 0);
        Assert.Empty(member.Wanted);
        member.Wait(60);
        member.AnswerHeartbeats(3);

        Assert.Single(member.Wanted);
    }

    [Fact]
    public void Entries_that_the_disk_does_not_give_and_no_snapshot_has_call_for_a_snapshot()
    {
        var member = TestMember.Leading(settings: TestMember.Impatient with { CachedBytes = 0 });
        member.Acknowledge(2, 2);
        member.Propose();
        member.Acknowledge(2, 3);
        member.Raft.Persisted(member.Written);
        member.Raft.Receive(new AppendReply(3, 1, member.Raft.Term, IsAccepted: false, 1, LogPosition.Origin, IsRepairing: false), member.Now);

        Assert.True(member.Raft.TakeEffects().IsSnapshotWanted);
    }

    [Fact]
    public void Only_what_is_on_disk_and_in_a_snapshot_is_given_up()
    {
        var member = TestMember.Leading();
        member.HasFastDisk = false;
        member.Propose();
        member.Acknowledge(2, 3);
        member.Acknowledge(3, 3);
        Assert.Equal(3, member.Raft.Applied);
        member.Raft.SnapshotTaken(3);
        Assert.Equal(2, member.Raft.Compact(3));
        member.Persist();
        Assert.Equal(3, member.Raft.Compact(99));
        Assert.Throws<InvariantException>(() => member.Raft.SnapshotTaken(4));
    }

    private static TestMember Loaded(RecoveredState? recovered = null)
    {
        var member = new TestMember(recovered: recovered);
        member.Receive(Part(0, "abcdefghij"));
        Assert.True(member.Raft.IsLoading);
        member.Sent.Clear();
        return member;
    }

    private static TestMember Compacted()
    {
        var member = TestMember.Leading();
        member.Propose();
        member.Acknowledge(2, 3);
        member.Raft.SnapshotTaken(3);
        member.Raft.Compact(3);
        return member;
    }

    private static SnapshotRequest Part(long offset, string data) =>
        new(2, 1, 3, Position, TestMember.Voters(5), offset, Total: 10, System.Text.Encoding.ASCII.GetBytes(data));

    private static void Send(TestMember member, long offset, string data, long total)
    {
        member.Raft.SendSnapshotPart(new SnapshotPart(3, member.Raft.Snapshot.Position, offset, total, System.Text.Encoding.ASCII.GetBytes(data)));
        member.Take();
    }

    private static void Reply(TestMember member, SnapshotProgress progress, long offset) =>
        member.Receive(new SnapshotReply(3, 1, member.Raft.Term, member.Raft.Snapshot.Position, progress, offset));
}
