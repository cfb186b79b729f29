using System.Text;
using RaftNode.Raft.Host.Retries;

namespace RaftNode.Tests.Raft.Host.Retries;

/// <summary>Tests the table of replies that deduplicates retried requests, and its limits (scenario B13).</summary>
public sealed class RetryTableTests
{
    private const string Alice = "alice";
    private const string Bob = "bob";
    private const long MaxBytes = 1 << 20;

    private static readonly RetryLimits Limits = new() { SessionsPerUser = 3, TombstonesPerUser = 5 };

    private RetryTable _table = new(Limits, () => MaxBytes);

    [Fact]
    public void A_reply_is_kept_until_it_is_acknowledged()
    {
        Record(Alice, session: 7, sequence: 1, reply: "one");
        Record(Alice, session: 7, sequence: 2, reply: "two");
        Assert.Equal(("one", "two"), (Reply(Alice, 7, 1), Reply(Alice, 7, 2)));
        Assert.Equal((RetryOutcome.New, RetryOutcome.New), (Find(Alice, 7, 3), Find(Alice, 8, 1)));

        Record(Alice, session: 7, sequence: 3, acknowledged: 1);
        Assert.Equal(RetryOutcome.Acknowledged, Find(Alice, 7, 1));
        Assert.Equal("two", Reply(Alice, 7, 2));
    }

    [Fact]
    public void Users_with_the_same_session_id_do_not_see_each_others_replies()
    {
        Record(Alice, 7, 1, reply: "secret");

        Assert.Equal(RetryOutcome.New, Find(Bob, 7, 1));
    }

    [Fact]
    public void A_write_recorded_before_the_upgrade_is_found_for_its_user()
    {
        Record(RetryTable.AnyUser, 7, 1, reply: "old");
        Record(Alice, 7, 2, reply: "new");

        Assert.Equal(("old", "new"), (Reply(Alice, 7, 1), Reply(Alice, 7, 2)));
    }

    [Fact]
    public void An_evicted_session_rejects_retries_and_accepts_new_writes()
    {
        Record(Bob, 1, 4);
        Record(Alice, 1, 4);
        Open(Alice, first: 100, count: 3);

        Assert.Equal((RetryOutcome.Evicted, RetryOutcome.New), (Find(Alice, 1, 4), Find(Alice, 1, 5)));
        Assert.Equal(RetryOutcome.Executed, Find(Bob, 1, 4));

        Record(Alice, 1, 5);
        Assert.Equal((RetryOutcome.Evicted, RetryOutcome.Executed), (Find(Alice, 1, 4), Find(Alice, 1, 5)));
    }

    [Fact]
    public void A_user_opens_no_more_sessions_than_can_be_remembered_for_the_retry_window()
    {
        Open(Alice, first: 1, count: 8);

        Assert.Equal(RetryOutcome.TooManySessions, Find(Alice, 9, 1, time: RetryLimits.RetryWindow));
        Assert.Equal((RetryOutcome.Evicted, RetryOutcome.New), (Find(Alice, 1, 1), Find(Alice, 1, 2)));
        Assert.Equal(RetryOutcome.New, Find(Bob, 9, 1));
        Assert.Equal(RetryOutcome.New, Find(Alice, 9, 1, time: RetryLimits.RetryWindow + 1));
    }

    [Fact]
    public void A_session_that_is_evicted_twice_is_remembered_from_its_last_write()
    {
        const long Later = RetryLimits.RetryWindow + 1;
        Open(Alice, first: 1, count: 4);
        Record(Alice, 1, 2, time: Later);
        Open(Alice, first: 100, count: 6, Later);

        Assert.Equal(RetryOutcome.Evicted, Find(Alice, 1, 2, Later));
    }

    [Fact]
    public void The_sessions_of_an_idle_user_expire()
    {
        Record(Alice, 1, 1);
        Record(Bob, 1, 1, time: RetryLimits.IdleTime + 1);
        Assert.Equal(RetryOutcome.Evicted, Find(Alice, 1, 1));

        Record(Bob, 1, 2, time: RetryLimits.TombstoneTime + 1);
        Assert.Equal([Bob], _table.Users.Keys);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public void A_client_that_acknowledges_nothing_is_rejected_until_it_does()
    {
        var sequence = 0L;
        while (Find(Alice, 1, sequence + 1) == RetryOutcome.New)
        {
            Record(Alice, 1, ++sequence);
        }

        Assert.InRange(sequence, 100_000, 200_000);
        Assert.Equal((RetryOutcome.TooManyBytes, RetryOutcome.Executed), (Find(Alice, 1, sequence + 1), Find(Alice, 1, 1)));
        Assert.Equal(RetryOutcome.New, _table.Find(Alice, 1, sequence + 1, acknowledged: sequence, time: 0, out _));
    }

    [Fact]
    public void The_user_with_the_most_memory_loses_sessions_first()
    {
        var large = new string('x', (int)MaxBytes);
        Record(Bob, 1, 1);
        Record(Alice, 1, 1, reply: large);
        Record(Alice, 2, 1, reply: large);
        Assert.Equal((RetryOutcome.Evicted, RetryOutcome.Executed), (Find(Alice, 1, 1), Find(Alice, 2, 1)));

        Record(Bob, 2, 1);
        Assert.Equal((RetryOutcome.Evicted, RetryOutcome.Executed), (Find(Alice, 2, 1), Find(Bob, 1, 1)));
        Assert.InRange(_table.Bytes, 1, MaxBytes);
    }

    [Fact]
    public void A_snapshot_keeps_replies_owners_and_tombstones()
    {
        Record(RetryTable.AnyUser, 50, 1, reply: "old");
        Open(Alice, first: 1, count: 4);
        Record(Bob, 2, 5, acknowledged: 4, reply: "b");
        var (shared, users, bytes) = (RetryTableCodec.EncodeShared(_table), RetryTableCodec.EncodeUsers(_table), _table.Bytes);

        Decode(shared, users);
        Assert.Equal((users, bytes), (RetryTableCodec.EncodeUsers(_table), _table.Bytes));
        Assert.Equal(("old", "b"), (Reply(Bob, 50, 1), Reply(Bob, 2, 5)));
        Assert.Equal((RetryOutcome.Evicted, RetryOutcome.Acknowledged), (Find(Alice, 1, 1), Find(Bob, 2, 4)));

        Decode(shared, users: null);
        Assert.Equal("old", Reply(Alice, 50, 1));
        Assert.Throws<FormatException>(() => Decode(shared, users[..^8]));
        Assert.Throws<FormatException>(() => Decode("AgAAAAA=", users: null));
    }

    private void Decode(string shared, string? users) => RetryTableCodec.Decode(shared, users, _table = new(Limits, () => MaxBytes));

    private void Open(string user, ulong first, ulong count, long time = 0)
    {
        for (var session = first; session < first + count; session++)
        {
            Record(user, session, 1, time: time);
        }
    }

    private void Record(string user, ulong session, long sequence, long acknowledged = 0, string reply = "x", long time = 0) =>
        _table.Record(user, session, sequence, acknowledged, time, Encoding.UTF8.GetBytes(reply));

    private RetryOutcome Find(string user, ulong session, long sequence, long time = 0) =>
        _table.Find(user, session, sequence, acknowledged: 0, time, out _);

    private string Reply(string user, ulong session, long sequence)
    {
        Assert.Equal(RetryOutcome.Executed, _table.Find(user, session, sequence, acknowledged: 0, time: 0, out var reply));
        return Encoding.UTF8.GetString(reply!);
    }
}
