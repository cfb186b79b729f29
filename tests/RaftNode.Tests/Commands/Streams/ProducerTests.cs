using RaftNode.Store.Streams;

namespace RaftNode.Tests.Commands.Streams;

public sealed class ProducerTests
{
    private readonly CommandRunner _runner = new();

    private StreamValue Stream => (StreamValue)_runner.State.Objects[_runner.Databases[0].Find("s"u8).ObjectNumber];

    [Fact]
    public void An_idempotent_ID_expires_after_the_duration()
    {
        var first = Add("p", "m");
        _runner.State.Now += 99_999;
        Assert.Equal(first, Add("p", "m"));

        _runner.State.Now += 1;

        Assert.Contains("pids-tracked 0 iids-tracked 0", string.Join(' ', _runner.Run("XINFO STREAM s").AsArray()));
        var second = Add("p", "m");
        Assert.NotEqual(first, second);
        Assert.Equal(second, Add("p", "m"));
    }

    [Fact]
    public void Idempotent_IDs_count_as_memory_until_an_XADD_frees_the_expired_ones()
    {
        const int Count = 500;
        var message = new string('m', 1000);
        for (var i = 0; i < Count; i++)
        {
            Add($"p{i}", message);
        }

        Assert.InRange(Stream.GetMemoryUsage(5), Count * message.Length, 2 * Count * message.Length);
        _runner.State.Now += 100_000;
        _runner.Run("XADD s * a 1");

        Assert.InRange(Stream.GetMemoryUsage(5), 1, Count * message.Length / 10);
    }

    [Fact]
    public void An_entry_with_an_ID_in_the_future_expires_nothing()
    {
        var first = Add("p", "m");

        _runner.Run("XADD s 9000000000-0 a 1");

        Assert.Equal(first, Add("p", "m"));
    }

    [Fact]
    public void Replaying_a_Redis_log_adds_exactly_the_entries_that_Redis_added()
    {
        _runner.State.Role = new() { IsApplyingLog = true };

        _runner.Run("XADD s IDMP p m 5-0 a 1");
        _runner.Run("XADD s IDMP p m * a 1");
        _runner.Run("XADD s IDMP p forgotten * a 1");
        _runner.Run("XADD s IDMP p m 6-0 a 1");

        Assert.Equal((2, new StreamId(6, 0)), (Stream.Length, Stream.Producers!.Find("p"u8, "m"u8)));
    }

    private string Add(string producer, string message) => _runner.Run($"XADD s IDMP {producer} {message} * a 1").AsString();
}
