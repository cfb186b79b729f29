using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Tests.Server.Sessions;

public sealed class HeldRepliesTests
{
    private readonly OutputBuffers _outputs = new(new ServerSettings(), new ServerStatistics(), new ErrorCounts(), NullLogger.Instance);
    private readonly HeldReplies _held;
    private readonly Session _session = new(1, 1, NullSocket.Instance, connectedAt: 0);

    public HeldRepliesTests() => _held = new HeldReplies(_outputs, TimeProvider.System) { IsEnabled = true };

    [Fact]
    public void Output_written_after_a_held_reply_is_also_held()
    {
        Reply("held");
        _held.Hold();
        _held.EndBatch(new(Index: 5, Read: 0));
        Write("news");

        Assert.Equal("", Sendable());
        _held.Release(new(Index: 4, Read: 9));
        Assert.Equal("", Sendable());
        _held.Release(new(Index: 5, Read: 0));
        Assert.Equal("+held\r\n+news\r\n", Sendable());
    }

    [Fact]
    public void Output_written_before_a_held_reply_is_sent()
    {
        Write("before");
        _held.Hold();
        Reply("held");
        _held.Hold();

        Assert.Equal("+before\r\n", Sendable());
    }

    [Fact]
    public void Each_batch_of_replies_is_released_when_it_is_committed()
    {
        Reply("one");
        _held.Hold();
        _held.EndBatch(new(Index: 1, Read: 0));
        Reply("two");
        _held.Hold();
        _held.EndBatch(new(Index: 2, Read: 0));

        _held.Release(new(Index: 1, Read: 0));
        Assert.Equal("+one\r\n", Sendable());
        _held.Release(new(Index: 2, Read: 0));
        Assert.Equal("+one\r\n+two\r\n", Sendable());
    }

    /// <summary>
    /// Verifies that an uncommitted reply is never sent after leadership is lost, regardless of what was written after it (scenario J7).
    /// </summary>
    [Fact]
    public void J7_all_held_output_is_discarded_when_leadership_is_lost()
    {
        Write("before");
        _held.Hold();
        Reply("lost");
        _held.Hold();
        _held.EndBatch(new(Index: 5, Read: 0));
        Write("an error that somebody waits for");

        _held.Cancel();

        Assert.StartsWith("+before\r\n-TIMEOUT not committed yet", Sendable(), StringComparison.Ordinal);
        Assert.EndsWith("may or may not have been applied\r\n", Sendable(), StringComparison.Ordinal);
        Assert.True(_session.ClosesAfterReply);
        Assert.Equal(1, _held.Canceled);
    }

    [Fact]
    public void Output_that_was_already_sent_is_not_held()
    {
        Write("sent");
        _session.TotalSentBytes += _session.OutputBytes;
        _outputs.Discard(_session);
        Reply("later");
        _held.Hold();

        Assert.Equal(_session.TotalSentBytes, _session.HeldFrom);
    }

    [Fact]
    public void A_session_records_the_log_index_that_its_last_reply_waited_for()
    {
        Reply("written");
        _held.Hold();
        _held.EndBatch(new(Index: 7, Read: 0));

        _held.Release(new(Index: 6, Read: 0));
        Assert.Equal(0, _session.GetState<CommittedPosition>().Index);
        _held.Release(new(Index: 7, Read: 0));
        Assert.Equal(7, _session.GetState<CommittedPosition>().Index);
    }

    private void Reply(string text)
    {
        _session.RevealsData = true;
        Write(text);
    }

    private void Write(string text) => _outputs.GetWriter(_session).WriteSimpleString(Encoding.ASCII.GetBytes(text));

    private string Sendable() => Encoding.ASCII.GetString(_session.Output!.Written.Span[..(_session.SentBytes + _session.SendableBytes)]);
}
