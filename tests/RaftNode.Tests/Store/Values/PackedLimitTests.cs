using RaftNode.Tests.Commands;

namespace RaftNode.Tests.Store.Values;

/// <summary>
/// Tests that compact encodings are converted before they grow too large for an RDB file, even if the configured limits would allow it.
/// </summary>
public sealed class PackedLimitTests : IDisposable
{
    private readonly CommandRunner _runner = new();

    public PackedLimitTests()
    {
        _runner.Settings.HashMaxListpackValue = int.MaxValue;
        _runner.Settings.SetMaxIntsetEntries = int.MaxValue;
        _runner.Settings.MaxPackedBytes = 1_000;
    }

    public void Dispose() => _runner.Run("FLUSHALL");

    [Theory]
    [InlineData("HSET h b {0}")]
    [InlineData("HSET h a {0}{0}")]
    [InlineData("HSET h {0} b")]
    [InlineData("HSETNX h b {0}")]
    public void A_hash_converts_to_a_hash_table_at_the_packed_size_limit(string request)
    {
        var text = new string('x', 500);
        _runner.Run($"HSET h a {text}");
        Assert.Equal("listpack", _runner.Run("OBJECT ENCODING h").AsString());

        _runner.Run(request.Replace("{0}", text, StringComparison.Ordinal));

        Assert.Equal("hashtable", _runner.Run("OBJECT ENCODING h").AsString());
        Assert.InRange(_runner.Run("HSTRLEN h a").AsInt64(), 500, 1_000);
    }

    [Fact]
    public void An_intset_converts_before_a_64_bit_upgrade_could_exceed_the_limit()
    {
        _runner.Run("SADD s " + string.Join(' ', Enumerable.Range(0, 125)));
        Assert.Equal("intset", _runner.Run("OBJECT ENCODING s").AsString());

        _runner.Run("SADD s 125");

        Assert.Equal("hashtable", _runner.Run("OBJECT ENCODING s").AsString());
        Assert.Equal(126, _runner.Run("SCARD s").AsInt64());
    }

    [Fact]
    public void A_stream_starts_a_new_node_at_the_limit_and_rejects_an_oversized_entry()
    {
        (_runner.Settings.StreamNodeMaxBytes, _runner.Settings.StreamNodeMaxEntries) = (0, 0);
        var text = new string('x', 500);
        _runner.Run($"XADD s 1 f {text}");
        _runner.Run($"XADD s 2 f {text}");

        Assert.Equal(2, _runner.Run("XINFO STREAM s").AsArray()[3].AsInt64());
        Assert.Equal("ERR Elements are too large to be stored", _runner.Run($"XADD s 3 f {text}{text}").AsString());
        Assert.Equal(2, _runner.Run("XLEN s").AsInt64());
    }

    [Theory]
    [InlineData("HSET {0} a {1} b {2}", "hashtable")]
    [InlineData("ZADD {0} 1 {1} 2 {2}", "skiplist")]
    public void RESTORE_converts_a_listpack_that_exceeds_the_limit(string request, string encoding)
    {
        _runner.Settings.MaxPackedBytes = 10_000;
        _runner.Settings.ZsetMaxListpackValue = int.MaxValue;
        _runner.Run(request.Replace("{0}", "k", StringComparison.Ordinal).Replace("{1}", new string('x', 600), StringComparison.Ordinal)
            .Replace("{2}", new string('y', 600), StringComparison.Ordinal));
        Assert.Equal("listpack", _runner.Run("OBJECT ENCODING k").AsString());
        var payload = _runner.Run("DUMP k").AsBytes();
        _runner.Settings.MaxPackedBytes = 1_000;

        _runner.Run(["RESTORE"u8.ToArray(), "k2"u8.ToArray(), "0"u8.ToArray(), payload]);

        Assert.Equal(encoding, _runner.Run("OBJECT ENCODING k2").AsString());
    }

    [Fact]
    public void Lists_work_with_int_MinValue_as_the_node_size()
    {
        _runner.Settings.ListMaxListpackSize = int.MinValue;

        Assert.Equal(3, _runner.Run("RPUSH l a b c").AsInt64());
    }
}
