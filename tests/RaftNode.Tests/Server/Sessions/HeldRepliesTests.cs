using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Tests.Server.Sessions;

public sealed class HeldRepliesTests
{
    private readonly Outputs _outputs = new(new ServerSettings(), new ServerStatistics(), new ErrorCounts(), NullLogger.Instance);
    private readonly HeldReplies _held;
    private readonly Session _session = new(1, 1, NullSocket.Instance, connectedAt: 0);

    public HeldRepliesTests() => _held = new HeldReplies(_outputs, TimeProvider.System) { IsOn = true };

    [Fact]
    public void What_is_written_behind_a_held_reply_waits_with_it()
    {
        Reply("held");
        _held.Take();
        _held.EndRound(new(Index: 5, Read: 0));
        Write("news");

        Assert.Equal("", Sendable());
        _held.Release(new(Index: 4, Read: 9));
        Assert.Equal("", Sendable());
        _held.Release(new(Index: 5, Read: 0));
        Assert.Equal("+held\r\n+news\r\n", Sendable());
    }

    [Fact]
    public void What_a_client_was_given_before_is_sent()
    {
        Write("before");
        _held.Take();
        Reply("held");
        _held.Take();

        Assert.Equal("+before\r\n", Sendable());
    }

    [Fact]
    public void Each_round_goes_when_it_is_agreed_upon()
    {
        Reply("one");
        _held.Take();
        _held.EndRound(new(Index: 1, Read: 0));
        Reply("two");
        _held.Take();
        _held.EndRound(new(Index: 2, Read: 0));

        _held.Release(new(Index: 1, Read: 0));
        Assert.Equal("+one\r\n", Sendable());
        _held.Release(new(Index: 2, Read: 0));
        Assert.Equal("+one\r\n+two\r\n", Sendable());
    }

    /// <summary>
    /// Verifies that an uncommitted reply is never sent after leadership is lost, regardless of what was written after it (scenario J7).
    /// </summary>
    [Fact]
    public void J7_nothing_of_what_was_held_is_left_when_the_lead_is_lost()
    {
        Write("before");
        _held.Take();
        Reply("lost");
        _held.Take();
        _held.EndRound(new(Index: 5, Read: 0));
        Write("an error that somebody waits for");

        _held.Cancel();

        Assert.StartsWith("+before\r\n-TIMEOUT not committed yet", Sendable(), StringComparison.Ordinal);
        Assert.EndsWith("is not known\r\n", Sendable(), StringComparison.Ordinal);
        Assert.True(_session.ClosesAfterReply);
        Assert.Equal(1, _held.Cancelled);
    }

    [Fact]
    public void What_was_sent_without_being_looked_at_is_no_part_of_what_is_held()
    {
        Write("sent");
        _session.SentBytesInAll += _session.OutputBytes;
        _outputs.Discard(_session);
        Reply("later");
        _held.Take();

        Assert.Equal(_session.SentBytesInAll, _session.HeldFrom);
    }

    [Fact]
    public void A_client_knows_the_entry_that_its_last_reply_has_waited_for()
    {
        Reply("written");
        _held.Take();
        _held.EndRound(new(Index: 7, Read: 0));

        _held.Release(new(Index: 6, Read: 0));
        Assert.Equal(0, _session.Kept<AgreedEntry>().Index);
        _held.Release(new(Index: 7, Read: 0));
        Assert.Equal(7, _session.Kept<AgreedEntry>().Index);
    }

    private void Reply(string text)
    {
        _session.TellsOfData = true;
        Write(text);
    }

    private void Write(string text) => _outputs.WriterOf(_session).WriteSimpleString(Encoding.ASCII.GetBytes(text));

    private string Sendable() => Encoding.ASCII.GetString(_session.Output!.Written.Span[..(_session.SentBytes + _session.SendableBytes)]);
}
