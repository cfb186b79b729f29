using RaftNode.Commands;
using RaftNode.Store.Values;
using RedisLib.Resp;

namespace RaftNode.Tests.Commands.Hashes;

/// <summary>Tests hash field expiration.</summary>
public sealed class FieldTimeTests
{
    private readonly CommandRunner _runner = new();

    public FieldTimeTests() => _runner.Run("HSET h a 1 b 2 c 3");

    [Theory]
    [InlineData("HEXPIRE h 100 FIELDS 2 a missing", "1 -2")]
    [InlineData("HEXPIRE missing 100 FIELDS 2 a b", "-2 -2")]
    [InlineData("HEXPIRE h 0 FIELDS 1 a", "2")]
    [InlineData("HPEXPIREAT h 999999 FIELDS 2 a b", "2 2")]
    [InlineData("HEXPIRE h 100 XX FIELDS 1 a", "0")]
    [InlineData("HEXPIRE h 100 nx FIELDS 1 a", "1")]
    [InlineData("HEXPIRE h 100 GT FIELDS 1 a", "0")]
    [InlineData("HEXPIRE h 100 LT FIELDS 1 a", "1")]
    [InlineData("HPERSIST h FIELDS 2 a missing", "-1 -2")]
    [InlineData("HTTL h FIELDS 2 a missing", "-1 -2")]
    [InlineData("HEXPIRE h -1 FIELDS 1 a", "ERR invalid expire time, must be >= 0")]
    [InlineData("HEXPIRE h 99999999999999 FIELDS 1 a", "ERR invalid expire time in 'hexpire' command")]
    [InlineData("HEXPIRE h 1 FIELD 1 a", "ERR unknown argument: FIELD")]
    [InlineData("HEXPIRE h 1 FIELDS 0 a", "ERR Parameter `numFields` should be greater than 0")]
    [InlineData("HTTL h FIELDS x a", "ERR Number of fields must be a positive integer")]
    [InlineData("HTTL h FIELDS 2 a", "ERR The `numfields` parameter must match the number of arguments")]
    public void Each_field_has_an_answer_of_its_own(string request, string reply) => Assert.Equal(reply, Text(request));

    [Fact]
    public void A_time_is_told_in_four_ways()
    {
        _runner.Run("HPEXPIRE h 1500 FIELDS 1 a");

        Assert.Equal("2", Text("HTTL h FIELDS 1 a"));
        Assert.Equal("1500", Text("HPTTL h FIELDS 1 a"));
        Assert.Equal("1002", Text("HEXPIRETIME h FIELDS 1 a"));
        Assert.Equal("1001500", Text("HPEXPIRETIME h FIELDS 1 a"));
    }

    [Fact]
    public void A_field_is_gone_when_its_time_is_over_and_the_key_with_the_last_one()
    {
        _runner.Run("HPEXPIRE h 5 FIELDS 2 a b");
        _runner.Run("HPEXPIRE h 9 FIELDS 1 c");

        _runner.State.Now += 5;
        Assert.Equal("c", Text("HKEYS h"));
        Assert.Equal("1", Text("HLEN h"));
        _runner.State.Now += 4;
        Assert.Equal("0", Text("EXISTS h"));
        Assert.Equal("1", Text("HSET h a 1"));
        Assert.Equal("-1", Text("HTTL h FIELDS 1 a"));
    }

    /// <summary>While clients are paused, expired keys and fields are not deleted.</summary>
    [Fact]
    public void Who_reads_sees_no_field_and_no_key_whose_time_is_over_though_it_may_not_be_removed()
    {
        _runner.Run("HPEXPIRE h 5 FIELDS 2 a b");
        _runner.Run("HSET all x 1");
        _runner.Run("HPEXPIRE all 5 FIELDS 1 x");
        _runner.Run("SET k v PX 5");
        _runner.State.Now += 5;
        _runner.State.IsPaused = true;

        Assert.Equal("c 3", Text("HGETALL h"));
        Assert.Equal("1", Text("HLEN h"));
        Assert.True(_runner.Run("HGET h a").IsNull);
        Assert.Equal("-2 -1", Text("HTTL h FIELDS 2 a c"));
        Assert.Equal("c", Text("HRANDFIELD h 5"));
        Assert.Equal("c", _runner.Run("HRANDFIELD h").AsString());
        Assert.Equal("0", Text("HEXISTS h b"));
        Assert.Equal("0", Text("EXISTS all k"));
        Assert.Equal("-2", Text("PTTL k"));
        Assert.Equal(3, _runner.Databases[0].Count);

        _runner.State.IsPaused = false;
        Assert.Equal("1", Text("HSET h a 1"));
        Assert.Equal("2", Text("HLEN h"));
    }

    /// <summary>A Raft follower keeps an expired key until the deletion arrives through the log.</summary>
    [Fact]
    public void What_has_ended_and_is_still_there_has_no_time_left()
    {
        _runner.Run("HPEXPIRE h 5 FIELDS 1 a");
        _runner.Run("SET k v PX 5");
        _runner.State.Now += 500;
        _runner.State.Role = new() { IsApplyingLog = true };

        Assert.Equal("0", Text("PTTL k"));
        Assert.Equal("0", Text("TTL k"));
        Assert.Equal("0", Text("HPTTL h FIELDS 1 a"));
    }

    [Fact]
    public void Who_reads_a_hash_with_many_ended_fields_removes_a_few_and_sees_none()
    {
        for (var i = 0; i < 1000; i++)
        {
            _runner.Run($"HSET h f{i} 1");
            _runner.Run($"HPEXPIRE h 5 FIELDS 1 f{i}");
        }

        var fields = (FieldTable)_runner.State.Objects[_runner.Databases[0].Inspect("h"u8).ObjectNumber];
        _runner.State.Now += 5;

        Assert.Equal("3", Text("HLEN h"));
        Assert.InRange(fields.Pieces, 900, 1002);
        Assert.Equal("1", _runner.Run("HGET h a").AsString());
        Assert.Equal("a b c", string.Join(' ', Text("HKEYS h").Split(' ').Order(StringComparer.Ordinal)));
        Assert.Equal("1", Text("HSET h d 4"));
        Assert.Equal(4, fields.Pieces);
    }

    [Theory]
    [InlineData("HSET h a 9", "-1")]
    [InlineData("HMSET h a 9", "-1")]
    [InlineData("HPERSIST h FIELDS 1 a", "-1")]
    [InlineData("HSETNX h a 9", "100000")]
    [InlineData("HINCRBY h a 1", "100000")]
    [InlineData("HINCRBYFLOAT h a 0.5", "100000")]
    [InlineData("HSET h b 9", "100000")]
    public void What_sets_a_field_forgets_its_time_and_what_counts_keeps_it(string request, string left)
    {
        _runner.Run("HEXPIRE h 100 FIELDS 1 a");

        _runner.Run(request);

        Assert.Equal(left, Text("HPTTL h FIELDS 1 a"));
    }

    [Theory]
    [InlineData("RENAME h copy")]
    [InlineData("COPY h copy")]
    public void Times_go_with_the_key(string request)
    {
        _runner.Run("HEXPIRE h 100 FIELDS 1 a");

        _runner.Run(request);
        _runner.State.Now += 100_000;

        Assert.Equal("b c", string.Join(' ', Text("HKEYS copy").Split(' ').Order(StringComparer.Ordinal)));
    }

    [Fact]
    public void A_payload_has_the_times_and_what_has_ended_in_it_is_told_after_it()
    {
        _runner.Run("HPEXPIRE h 5 FIELDS 1 a");
        var payload = _runner.Run("DUMP h").AsBytes();
        _runner.State.Now += 5;
        var told = new List<string>();
        _runner.Propagation.Follow(new Names(told));

        _runner.Run([.. CommandRunner.Words("RESTORE other 0"), payload]);
        Assert.Equal("2", Text("HLEN other"));

        Assert.Equal(["RESTORE", "HPEXPIREAT", "HDEL"], told);
    }

    /// <summary>The active expiration cycle gradually deletes expired fields that are never accessed.</summary>
    [Fact]
    public void Fields_that_nobody_asks_for_are_removed_too()
    {
        _runner.Run("HPEXPIRE h 5 FIELDS 3 a b c");
        _runner.Run("HSET other a 1 b 2");
        _runner.Run("HPEXPIRE other 5 FIELDS 1 a");
        _runner.State.Now += 5;
        var cycle = new RaftNode.Store.Keys.ExpiryCycle(_runner.Databases);

        for (var i = 0; i < 1000; i++)
        {
            cycle.Step();
        }

        Assert.Equal(1, _runner.Databases[0].Count);
        Assert.Equal(0, _runner.Databases[0].WithTimesCount);
        Assert.Equal("b", Text("HKEYS other"));
    }

    private string Text(string request)
    {
        var reply = _runner.Run(request);
        return reply.IsAggregate ? string.Join(' ', reply.AsArray().Select(element => element.AsString())) : reply.AsString();
    }

    private sealed class Names(List<string> names) : IEffectFollower
    {
        public void Take(Effects effects)
        {
            for (var i = 0; i < effects.Count; i++)
            {
                var request = effects[i];
                names.Add(new RespReader().TryRead(ref request, out var value) ? value.AsArray()[0].AsString() : "");
            }
        }
    }
}
