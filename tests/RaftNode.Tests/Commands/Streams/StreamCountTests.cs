namespace RaftNode.Tests.Commands.Streams;

/// <summary>Tests streams whose counters a client has set to the maximum value.</summary>
public sealed class StreamCountTests
{
    private const string MaxCount = "9223372036854775807";

    private readonly CommandRunner _runner = new();

    public StreamCountTests() => _runner.Run("XADD s 1 a 1");

    [Fact]
    public void A_stream_with_the_maximum_entries_added_accepts_more_entries_and_can_be_restored()
    {
        Assert.Equal("OK", _runner.Run($"XSETID s 1 ENTRIESADDED {MaxCount}").AsString());
        _runner.Run("XADD s 2 a 1");
        _runner.Run("XGROUP CREATE s g 0");

        var payload = _runner.Run("DUMP s").AsBytes();
        Assert.Equal("OK", _runner.Run("RESTORE"u8.ToArray(), "t"u8.ToArray(), "0"u8.ToArray(), payload).AsString());

        var info = _runner.Run("XINFO STREAM t").AsArray().Select(item => item.IsAggregate ? "" : item.AsString()).ToList();
        Assert.Equal(MaxCount, info[info.IndexOf("entries-added") + 1]);
        Assert.Equal("1", info[info.IndexOf("groups") + 1]);
    }
}
