using RaftNode.Commands;
using RaftNode.Store.Values;
using RedisLib.Resp;

namespace RaftNode.Tests.Commands.Hashes;

/// <summary>Tests hash field expiration.</summary>
public sealed class FieldExpiryTests
{
    private readonly CommandRunner _runner = new();

    public FieldExpiryTests() => _runner.Run("HSET h a 1 b 2 c 3");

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
    public void Field_TTL_commands_return_one_result_per_field_or_an_error(string request, string reply) =>
        Assert.Equal(reply, Text(request));

    [Fact]
    public void A_field_TTL_is_reported_as_relative_and_absolute_seconds_and_milliseconds()
    {
        _runner.Run("HPEXPIRE h 1500 FIELDS 1 a");

        Assert.Equal("2", Text("HTTL h FIELDS 1 a"));
        Assert.Equal("1500", Text("HPTTL h FIELDS 1 a"));
        Assert.Equal("1002", Text("HEXPIRETIME h FIELDS 1 a"));
        Assert.Equal("1001500", Text("HPEXPIRETIME h FIELDS 1 a"));
    }

    [Fact]
    public void Fields_expire_and_the_key_is_deleted_with_the_last_field()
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
    public void Reads_hide_expired_fields_and_keys_while_deletion_is_paused()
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
    public void An_expired_key_or_field_that_is_not_yet_deleted_has_a_TTL_of_zero()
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
    public void A_read_deletes_only_a_few_expired_fields_but_hides_all_of_them()
    {
        for (var i = 0; i < 1000; i++)
        {
            _runner.Run($"HSET h f{i} 1");
            _runner.Run($"HPEXPIRE h 5 FIELDS 1 f{i}");
        }

        var fields = (FieldTable)_runner.State.Objects[_runner.Databases[0].Inspect("h"u8).ObjectNumber];
        _runner.State.Now += 5;

        Assert.Equal("3", Text("HLEN h"));
        Assert.InRange(fields.AllocationCount, 900, 1002);
        Assert.Equal("1", _runner.Run("HGET h a").AsString());
        Assert.Equal("a b c", string.Join(' ', Text("HKEYS h").Split(' ').Order(StringComparer.Ordinal)));
        Assert.Equal("1", Text("HSET h d 4"));
        Assert.Equal(4, fields.AllocationCount);
    }

    [Theory]
    [InlineData("HSET h a 9", "-1")]
    [InlineData("HMSET h a 9", "-1")]
    [InlineData("HPERSIST h FIELDS 1 a", "-1")]
    [InlineData("HSETNX h a 9", "100000")]
    [InlineData("HINCRBY h a 1", "100000")]
    [InlineData("HINCRBYFLOAT h a 0.5", "100000")]
    [InlineData("HSET h b 9", "100000")]
    public void Setting_a_field_clears_its_TTL_and_incrementing_keeps_it(string request, string left)
    {
        _runner.Run("HEXPIRE h 100 FIELDS 1 a");

        _runner.Run(request);

        Assert.Equal(left, Text("HPTTL h FIELDS 1 a"));
    }

    [Theory]
    [InlineData("RENAME h copy")]
    [InlineData("COPY h copy")]
    public void RENAME_and_COPY_preserve_field_TTLs(string request)
    {
        _runner.Run("HEXPIRE h 100 FIELDS 1 a");

        _runner.Run(request);
        _runner.State.Now += 100_000;

        Assert.Equal("b c", string.Join(' ', Text("HKEYS copy").Split(' ').Order(StringComparer.Ordinal)));
    }

    [Fact]
    public void RESTORE_keeps_field_TTLs_and_propagates_the_deletion_of_expired_fields()
    {
        _runner.Run("HPEXPIRE h 5 FIELDS 1 a");
        var payload = _runner.Run("DUMP h").AsBytes();
        _runner.State.Now += 5;
        var propagated = new List<string>();
        _runner.Propagation.Subscribe(new CommandNameRecorder(propagated));

        _runner.Run([.. CommandRunner.Words("RESTORE other 0"), payload]);
        Assert.Equal("2", Text("HLEN other"));

        Assert.Equal(["RESTORE", "HPEXPIREAT", "HDEL"], propagated);
    }

    /// <summary>The active expiration cycle gradually deletes expired fields that are never accessed.</summary>
    [Fact]
    public void Active_expiration_deletes_fields_that_are_never_accessed()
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
        Assert.Equal(0, _runner.Databases[0].FieldTtlKeyCount);
        Assert.Equal("b", Text("HKEYS other"));
    }

    private string Text(string request)
    {
        var reply = _runner.Run(request);
        return reply.IsAggregate ? string.Join(' ', reply.AsArray().Select(element => element.AsString())) : reply.AsString();
    }

    private sealed class CommandNameRecorder(List<string> names) : IEffectConsumer
    {
        public void Consume(Effects effects)
        {
            for (var i = 0; i < effects.Count; i++)
            {
                var request = effects[i];
                names.Add(new RespReader().TryRead(ref request, out var value) ? value.AsArray()[0].AsString() : "");
            }
        }
    }
}
