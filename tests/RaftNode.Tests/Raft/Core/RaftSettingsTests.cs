using RaftNode.Raft.Core;

namespace RaftNode.Tests.Raft.Core;

public sealed class RaftSettingsTests
{
    [Fact]
    public void The_defaults_make_sense_together() => new RaftSettings().Validate();

    [Fact]
    public void Settings_that_cannot_work_are_refused_by_name()
    {
        Refuses(new RaftSettings { HeartbeatInterval = TimeSpan.FromMilliseconds(200) }, "two heartbeat intervals");
        Refuses(new RaftSettings { HeartbeatInterval = TimeSpan.Zero }, "interval must be positive");
        Refuses(new RaftSettings { ElectionTimeoutMaximum = TimeSpan.FromMilliseconds(600) }, "maximum election timeout");
        Refuses(new RaftSettings { LoyaltyTime = TimeSpan.FromMilliseconds(700) }, "must not exceed");
        Refuses(new RaftSettings { LeaseDriftMargin = TimeSpan.FromMilliseconds(300) }, "clock drift margin");
        Refuses(new RaftSettings { WindowMessages = 0 }, "flow control limits");
        Refuses(new RaftSettings { UncommittedBytes = 0 }, "uncommitted data");
    }

    private static void Refuses(RaftSettings settings, string reason) =>
        Assert.Contains(reason, Assert.Throws<ArgumentException>(settings.Validate).Message, StringComparison.Ordinal);
}
