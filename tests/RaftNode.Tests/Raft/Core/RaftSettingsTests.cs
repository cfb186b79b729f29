using RaftNode.Raft.Core;

namespace RaftNode.Tests.Raft.Core;

public sealed class RaftSettingsTests
{
    [Fact]
    public void The_default_settings_are_valid() => new RaftSettings().Validate();

    [Fact]
    public void Invalid_settings_are_rejected_with_a_specific_message()
    {
        AssertRejected(new RaftSettings { HeartbeatInterval = TimeSpan.FromMilliseconds(200) }, "two heartbeat intervals");
        AssertRejected(new RaftSettings { HeartbeatInterval = TimeSpan.Zero }, "interval must be positive");
        AssertRejected(new RaftSettings { ElectionTimeoutMaximum = TimeSpan.FromMilliseconds(600) }, "maximum election timeout");
        AssertRejected(new RaftSettings { LeaderStickiness = TimeSpan.FromMilliseconds(700) }, "must not exceed");
        AssertRejected(new RaftSettings { LeaseDriftMargin = TimeSpan.FromMilliseconds(300) }, "clock drift margin");
        AssertRejected(new RaftSettings { WindowMessages = 0 }, "flow control limits");
        AssertRejected(new RaftSettings { UncommittedBytes = 0 }, "uncommitted data");
    }

    private static void AssertRejected(RaftSettings settings, string reason) =>
        Assert.Contains(reason, Assert.Throws<ArgumentException>(settings.Validate).Message, StringComparison.Ordinal);
}
