using System.Globalization;
using System.Text;
using RaftNode.Telemetry.Logging.Writers;
using TestServers;

namespace RaftNode.Tests.Telemetry.Logging;

public sealed class LogWriterTests
{
    /// <summary>A line count that exceeds what the writer can buffer: 4,096 lines in the queue, plus 13,108 in the current batch.</summary>
    private const int OverflowLineCount = 20_000;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task Logging_does_not_block_on_a_stalled_target_and_dropped_lines_are_counted()
    {
        var target = new BlockingTarget();
        var writer = new LogWriter(count => Encoding.UTF8.GetBytes($"lost {count}\n"));
        writer.Start(target);

        for (var i = 0; i < OverflowLineCount; i++)
        {
            writer.Add("line\n"u8.ToArray());
        }

        var lost = writer.LostLines;
        target.Release();

        // The dropped lines may be reported in two messages if the writer took its first batch after some were already dropped.
        await Eventually.Is(() => Task.FromResult(SumReportedLost(target.Text) == lost), Deadline);
        writer.Dispose();
        Assert.InRange(lost, 1, OverflowLineCount);
        Assert.Equal(OverflowLineCount - lost, target.Text.Split('\n').Count(line => line == "line"));
    }

    [Fact]
    public async Task Failed_writes_are_counted_and_later_lines_are_still_written()
    {
        var target = new BlockingTarget { Fails = true };
        target.Release();
        using var writer = new LogWriter(count => Encoding.UTF8.GetBytes($"lost {count}\n"));
        writer.Start(target);

        writer.Add("first\n"u8.ToArray());
        await Eventually.Is(() => Task.FromResult(writer.LostLines == 1), Deadline);
        target.Fails = false;
        writer.Add("second\n"u8.ToArray());

        await Eventually.Is(() => Task.FromResult(target.Text == "second\nlost 1\n"), Deadline);
    }

    [Fact]
    public void Dispose_writes_all_queued_lines()
    {
        var target = new BlockingTarget();
        target.Release();
        var writer = new LogWriter(_ => []);
        writer.Add("before the start\n"u8.ToArray());
        writer.Start(target);
        writer.Add("last\n"u8.ToArray());

        writer.Dispose();

        Assert.Equal("before the start\nlast\n", target.Text);
    }

    private static long SumReportedLost(string text) =>
        text.Split('\n').Where(line => line.StartsWith("lost ", StringComparison.Ordinal))
            .Sum(line => long.Parse(line["lost ".Length..], CultureInfo.InvariantCulture));

    /// <summary>A log target that blocks all writes until it is released.</summary>
    private sealed class BlockingTarget : ILogTarget
    {
        private readonly ManualResetEventSlim _isReleased = new();
        private readonly StringBuilder _text = new();

        public bool Fails { get; set; }

        public string Text
        {
            get
            {
                lock (_text)
                {
                    return _text.ToString();
                }
            }
        }

        public void Release() => _isReleased.Set();

        public void Write(ReadOnlySpan<byte> lines)
        {
            _isReleased.Wait();
            if (Fails)
            {
                throw new IOException("no space left");
            }

            lock (_text)
            {
                _text.Append(Encoding.UTF8.GetString(lines));
            }
        }
    }
}
