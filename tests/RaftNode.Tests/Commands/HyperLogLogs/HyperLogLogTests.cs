using System.Text;

namespace RaftNode.Tests.Commands.HyperLogLogs;

public sealed class HyperLogLogTests
{
    private readonly CommandRunner _runner = new();

    [Theory]
    [InlineData(100)]
    [InlineData(10_000)]
    [InlineData(200_000)]
    [Trait("Duration", "Long")]
    public void The_estimate_is_within_three_percent(int count)
    {
        for (var i = 0; i < count; i++)
        {
            _runner.Run("PFADD"u8.ToArray(), "h"u8.ToArray(), Encoding.ASCII.GetBytes($"element {i}"));
        }

        // The standard error is 0.81 percent.
        Assert.InRange(_runner.Run("PFCOUNT h").AsInt64(), count * 0.97, count * 1.03);
    }

    [Fact]
    public void The_encoding_is_sparse_up_to_the_configured_size()
    {
        _runner.Settings.HllSparseMaxBytes = 100;
        _runner.Run("PFADD h a b c");
        Assert.Equal("sparse", _runner.Run("PFDEBUG ENCODING h").AsString());

        for (var i = 0; i < 100; i++)
        {
            _runner.Run($"PFADD h {i}");
        }

        Assert.Equal("dense", _runner.Run("PFDEBUG ENCODING h").AsString());
        Assert.InRange(_runner.Run("PFCOUNT h").AsInt64(), 98, 108);
    }

    [Fact]
    public void The_largest_sparse_encoding_converts_to_dense()
    {
        // Registers alternate between the values 1 and 2, so each register needs its own run.
        var runs = Enumerable.Range(0, 1 << 14).Select(register => (byte)(register % 2 == 0 ? 0x80 : 0x84));
        _runner.Run("SET"u8.ToArray(), "h"u8.ToArray(), [.. "HYLL\x01\0\0\0\0\0\0\0\0\0\0"u8, 0x80, .. runs]);
        var count = _runner.Run("PFCOUNT h").AsInt64();

        Assert.Equal(1, _runner.Run("PFDEBUG TODENSE h").AsInt64());

        Assert.Equal(12304, _runner.Run("STRLEN h").AsInt64());
        Assert.Equal(count, _runner.Run("PFCOUNT h h").AsInt64());
    }

    [Fact]
    public void A_truncated_last_run_is_reported_as_corrupt()
    {
        _runner.Run("SET"u8.ToArray(), "h"u8.ToArray(), [.. "HYLL\x01\0\0\0\0\0\0\0\0\0\0\0"u8, 0x7f]);

        Assert.All(Enumerable.Range(0, 100), i => Assert.StartsWith("INVALIDOBJ", _runner.Run($"PFADD h {i}").AsString()));
    }

    [Fact]
    public void PFDEBUG_DECODE_shows_at_most_a_million_runs()
    {
        _runner.Run(
            "SET"u8.ToArray(), "h"u8.ToArray(), [.. "HYLL\x01\0\0\0\0\0\0\0\0\0\0\0"u8, .. Enumerable.Repeat((byte)0x80, 1_100_000)]);

        Assert.Equal(1_000_000, _runner.Run("PFDEBUG DECODE h").AsString().Split(' ').Length);
    }

    [Fact]
    public void PFSELFTEST_passes() => Assert.Equal("OK", _runner.Run("PFSELFTEST").AsString());
}
