using System.Text;
using RaftNode.Commands;

namespace RaftNode.Tests.Commands;

/// <summary>
/// Tests that propagated commands have the same effect as the original commands, regardless of when and where they are executed.
/// </summary>
public sealed class PropagationTests
{
    private readonly CommandRunner _runner = new();
    private readonly Log _log = new();

    public PropagationTests() => _runner.Propagation.Subscribe(_log);

    [Theory]
    [InlineData("SET k v", "SET k v")]
    [InlineData("set k v nx", "set k v nx")]
    [InlineData("SET k v EX 100", "SET k v PXAT 1100000")]
    [InlineData("SETEX k 100 v", "SET k v PXAT 1100000")]
    [InlineData("SET k v XX", "")]
    [InlineData("SET k v get keepttl", "SET k v keepttl")]
    [InlineData("GET k", "")]
    [InlineData("SET k v IFNE GET ex 100", "SET k v PXAT 1100000")]
    [InlineData("SET k v ifne x get keepttl", "SET k v keepttl")]
    [InlineData("MSETEX 2 a 1 b 2 EX 100", "[SET a 1 PXAT 1100000;SET b 2 PXAT 1100000]")]
    [InlineData("INCREX k EX 100", "SET k 1 PXAT 1100000")]
    [InlineData("INCREX k BYFLOAT 1.5", "SET k 1.5 KEEPTTL")]
    [InlineData("BITFIELD k OVERFLOW FAIL INCRBY u2 900 9", "BITFIELD k OVERFLOW FAIL INCRBY u2 900 9")]
    public void A_write_is_propagated_in_a_form_that_does_not_depend_on_the_clock(string request, string expected)
    {
        _runner.Run(request);

        Assert.Equal(expected, _log.Text);
    }

    [Theory]
    [InlineData("HSETEX h FIELDS 2 a 3 c 4", "HSET h a 3 c 4")]
    [InlineData("HSETEX h FNX EX 100 FIELDS 1 c 3", "[HSET h c 3;HPEXPIREAT h 1100000 FIELDS 1 c]")]
    [InlineData("HSETEX h KEEPTTL FIELDS 2 a 3 b 4", "[HSET h a 3 b 4;HPEXPIREAT h 2000000 FIELDS 1 a]")]
    [InlineData("HSETEX h PXAT 5 FIELDS 1 a 3", "[HSET h a 3;HDEL h a]")]
    [InlineData("HSETEX h FNX FIELDS 1 a 3", "")]
    [InlineData("HGETEX h FIELDS 1 a", "")]
    [InlineData("HGETEX h PX 5 FIELDS 2 b missing", "HPEXPIREAT h 1000005 FIELDS 1 b")]
    [InlineData("HGETEX h PERSIST FIELDS 2 a b", "HPERSIST h FIELDS 1 a")]
    [InlineData("HGETEX h EX 0 FIELDS 1 a", "HDEL h a")]
    [InlineData("HGETDEL h FIELDS 3 a missing b", "HDEL h a b")]
    [InlineData("DELIFEQ k v", "DEL k")]
    [InlineData("DELIFEQ k other", "")]
    [InlineData("ZUNIONSTORE k 2 z z WEIGHTS 1 0.5 AGGREGATE COUNT", "[DEL k;ZADD k 1.5 a 1.5 b]")]
    [InlineData("ZINTERSTORE t 1 z AGGREGATE COUNT", "ZADD t 1 a 1 b")]
    [InlineData("ZINTERSTORE k 2 z missing AGGREGATE COUNT", "DEL k")]
    public void A_command_of_Redis_8_is_propagated_as_commands_that_older_servers_have(string request, string expected)
    {
        _runner.Propagation.Unsubscribe(_log);
        _runner.Run("HSET h a 1 b 2");
        _runner.Run("HPEXPIREAT h 2000000 FIELDS 1 a");
        _runner.Run("SET k v");
        _runner.Run("ZADD z 7 a 8 b");
        _runner.Propagation.Subscribe(_log);

        _runner.Run(request);

        Assert.Equal(expected, _log.Text);
    }

    [Fact]
    public void A_TTL_is_propagated_as_an_absolute_time_with_its_conditions()
    {
        _runner.Run("SET k v");
        _runner.Run("expire k 100 nx");
        _runner.Run("PEXPIREAT k 1200000 GT");
        _runner.Run("EXPIRE k -1");

        Assert.Equal("SET k v;PEXPIREAT k 1100000 nx;PEXPIREAT k 1200000 GT;DEL k", _log.Text);
    }

    [Theory]
    [InlineData("BLPOP none k 0", "LPOP k")]
    [InlineData("BRPOP k 0", "RPOP k")]
    [InlineData("BLMOVE k other LEFT RIGHT 0", "LMOVE k other LEFT RIGHT")]
    [InlineData("BRPOPLPUSH k other 0", "RPOPLPUSH k other")]
    [InlineData("BLMPOP 0 2 none k RIGHT COUNT 9", "RPOP k 3")]
    [InlineData("LMPOP 1 k LEFT", "LPOP k 1")]
    [InlineData("BLPOP none 0", "")]
    public void A_blocking_command_is_propagated_as_its_non_blocking_form(string request, string expected)
    {
        _runner.Propagation.Unsubscribe(_log);
        _runner.Run("RPUSH k a b c");
        _runner.Propagation.Subscribe(_log);

        _runner.Run(request);

        Assert.Equal(expected, _log.Text);
    }

    [Theory]
    [InlineData("XADD s * a 1", "XADD s 1000000-0 a 1")]
    [InlineData("XADD s 5-* a 1", "XADD s 5-1 a 1")]
    [InlineData("XADD s 9 a 1", "XADD s 9 a 1")]
    [InlineData("XADD s MAXLEN ~ 1 LIMIT 5 * a 1", "XADD s MAXLEN = 3 1000000-0 a 1")]
    [InlineData("XTRIM s MAXLEN ~ 1", "")]
    [InlineData(
        "XREADGROUP GROUP g c COUNT 1 STREAMS s >",
        "[XGROUP CREATECONSUMER s g c;XCLAIM s g c 0 4-0 TIME 1000000 RETRYCOUNT 1 FORCE JUSTID;XGROUP SETID s g 4-0 ENTRIESREAD 1]")]
    [InlineData("XREADGROUP GROUP g c NOACK STREAMS s >", "[XGROUP CREATECONSUMER s g c;XGROUP SETID s g 5-0 ENTRIESREAD 2]")]
    [InlineData("XREADGROUP GROUP g c BLOCK 0 STREAMS missing >", "")]
    [InlineData("XREAD STREAMS s 0", "")]
    [InlineData("XDELEX s DELREF IDS 2 4 9", "XDEL s 4-0")]
    [InlineData("XADD s KEEPREF MAXLEN 1 * a 1", "[XADD s 1000000-0 a 1;XTRIM s MAXLEN = 1]")]
    [InlineData("XADD s IDMP p m * a 1", "[XADD s 1000000-0 a 1;XCFGSET s IDMP-DURATION 100 IDMP-MAXSIZE 100;XIDMPRECORD s p m 1000000-0]")]
    public void Stream_writes_are_propagated_with_explicit_IDs_and_lengths(string request, string expected)
    {
        _runner.Propagation.Unsubscribe(_log);
        _runner.Run("XADD s 4-0 a 1");
        _runner.Run("XADD s 5-0 a 1");
        _runner.Run("XGROUP CREATE s g 0 ENTRIESREAD 0");
        _runner.Propagation.Subscribe(_log);

        _runner.Run(request);

        Assert.Equal(expected, _log.Text);
    }

    [Fact]
    public void The_propagated_ENTRIESREAD_value_does_not_overflow()
    {
        _runner.Run("XADD s 4-0 a 1");
        _runner.Run("XGROUP CREATE s g 0 ENTRIESREAD 9223372036854775807");
        _runner.Run("XREADGROUP GROUP g c STREAMS s >");

        Assert.EndsWith(";XGROUP SETID s g 4-0 ENTRIESREAD 9223372036854775807]", _log.Text);
    }

    [Fact]
    public void GEOSEARCHSTORE_is_propagated_as_its_result()
    {
        _runner.Run("GEOADD g 1 1 a");
        _runner.Run("GEOSEARCHSTORE d g FROMLONLAT 1 1 BYRADIUS 10 km");
        _runner.Run("GEOSEARCHSTORE d g FROMLONLAT 20 20 BYRADIUS 10 km");

        Assert.Equal("zadd g 3377822707026402 a;[DEL d;ZADD d 3377822707026402 a];DEL d", _log.Text);
    }

    [Fact]
    public void A_PFADD_that_fails_partway_is_propagated_as_the_resulting_value()
    {
        // This sparse HyperLogLog is corrupt because its last registers are missing.
        _runner.Run("SET h \"HYLL\\x01\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x00\\x80\\x7f\\x00\"");
        Assert.StartsWith("INVALIDOBJ", _runner.Run($"PFADD h {string.Join(' ', Enumerable.Range(0, 1000))}").AsString());

        Assert.StartsWith("SET h HYLL", _log.Text.Split(';')[^1]);
        Assert.EndsWith(" KEEPTTL", _log.Text);
    }

    [Fact]
    public void A_lazy_expiration_is_propagated_atomically_before_the_write()
    {
        _runner.Run("SET k v PX 5");
        _runner.State.Now += 5;
        _runner.Run("SETNX k w");

        Assert.Equal("SET k v PXAT 1000005;[DEL k;SETNX k w]", _log.Text);
    }

    [Fact]
    public void A_read_of_an_expired_key_propagates_DEL()
    {
        _runner.Run("SET k v PX 5");
        _runner.State.Now += 5;
        _runner.Run("GET k");

        Assert.Equal("SET k v PXAT 1000005;DEL k", _log.Text);
    }

    [Fact]
    public void A_transaction_is_propagated_atomically_and_each_effect_has_its_database()
    {
        _runner.RunTransaction([CommandRunner.Words("SET a 1"), CommandRunner.Words("GET a"), CommandRunner.Words("INCR a")]);

        Assert.Equal("[SET a 1;INCR a]", _log.Text);
        _runner.Database = 2;
        _runner.Run("SET a 1");
        Assert.Equal([0, 0, 2], _log.Databases);
    }

    [Fact]
    public void An_unsubscribed_consumer_receives_nothing()
    {
        _runner.Propagation.Unsubscribe(_log);
        _runner.Run("SET k v");

        Assert.Equal("", _log.Text);
    }

    [Fact]
    public void Every_write_command_has_a_random_request_template()
    {
        var writing = _runner.Commands.Where(command => command.IsWrite).Select(command => command.Name.ToUpperInvariant());

        Assert.Empty(writing.Except(RandomRequests.Names));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [NightlyData(3)]
    [NightlyData(4)]
    [Trait("Duration", "Long")]
    public void Replaying_propagated_commands_produces_the_same_data(int seed)
    {
        var random = new Random(seed);
        var requests = new RandomRequests(random, hasNewer: true);
        var runner = new CommandRunner(seed);
        // The replica has a much later clock and a different random seed. Neither should affect the result.
        var replica = new Replica(seed + 100);
        runner.Propagation.Subscribe(replica);
        var known = runner.Commands.Select(command => command.Name.ToUpperInvariant()).ToHashSet(StringComparer.Ordinal);
        var maxKeys = 0;
        for (var i = 0; i < 20_000; i++)
        {
            runner.State.Now += random.Next(3);
            runner.Database = random.Next(8) == 0 ? random.Next(runner.Databases.Length) : 0;
            runner.RunTransaction(Enumerable.Range(0, random.Next(4) == 0 ? 4 : 1)
                .Select(_ => requests.Next())
                .Where(words => known.Contains(Encoding.UTF8.GetString(words[0]))));
            maxKeys = Math.Max(maxKeys, runner.Databases.Sum(database => database.Count));
        }

        Assert.InRange(maxKeys, 10, int.MaxValue);
        Assert.Equal(DataSet.Describe(runner), replica.DescribeAt(runner.State.Now));
    }

    /// <summary>Records propagated commands as text. Multiple commands that are propagated atomically are enclosed in brackets.</summary>
    private sealed class Log : IEffectConsumer
    {
        private readonly List<string> _units = [];

        public string Text => string.Join(';', _units);

        public List<int> Databases { get; } = [];

        public void Consume(Effects effects)
        {
            var requests = new List<string>();
            for (var i = 0; i < effects.Count; i++)
            {
                Databases.Add(effects.GetDatabase(i));
                requests.Add(string.Join(' ', Replica.ParseWords(effects[i]).Select(Encoding.UTF8.GetString)));
            }

            _units.Add(requests.Count == 1 ? requests[0] : $"[{string.Join(';', requests)}]");
        }
    }

    /// <summary>A fake replica that executes the commands propagated to it.</summary>
    private sealed class Replica(int seed) : IEffectConsumer
    {
        private readonly CommandRunner _runner = new(seed) { State = { Now = 2_000_000, Role = new() { IsApplyingLog = true } } };

        public static IReadOnlyList<byte[]> ParseWords(ReadOnlySpan<byte> request) =>
            new RedisLib.Resp.RespReader().TryRead(ref request, out var value)
                ? [.. value.AsArray().Select(word => word.AsBytes())]
                : throw new FormatException("The request is not valid RESP.");

        public void Consume(Effects effects)
        {
            for (var i = 0; i < effects.Count; i++)
            {
                _runner.Database = effects.GetDatabase(i);
                _runner.Run(ParseWords(effects[i]));
            }
        }

        public IReadOnlyList<string> DescribeAt(long now)
        {
            _runner.State.Now = now;
            _runner.State.Role = default;
            return DataSet.Describe(_runner);
        }
    }
}
