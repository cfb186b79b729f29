using RaftNode.Raft.Core;

namespace RaftNode.Tests.Raft.Core;

public sealed class RaftSettingsTests
{
    [Fact]
    public void The_defaults_make_sense_together() => new RaftSettings().Validate();

    [Fact]
    public void Settings_that_cannot_work_are_refused_by_name()
    {
        Refuses(new RaftSettings { HeartbeatInterval = TimeSpan.FromMilliseconds(200) }, "two heartbeats");
        Refuses(new RaftSettings { HeartbeatInterval = TimeSpan.Zero }, "interval");
        Refuses(new RaftSettings { ElectionTimeoutMaximum = TimeSpan.FromMilliseconds(600) }, "longest election timeout");
        Refuses(new RaftSettings { LoyaltyTime = TimeSpan.FromMilliseconds(700) }, "campaign");
        Refuses(new RaftSettings { LeaseDriftMargin = TimeSpan.FromMilliseconds(300) }, "lease");
        Refuses(new RaftSettings { WindowMessages = 0 }, "window");
        Refuses(new RaftSettings { UncommittedBytes = 0 }, "memory");
    }

    private static void Refuses(RaftSettings settings, string reason) =>
        Assert.Contains(reason, Assert.Throws<ArgumentException>(settings.Validate).Message, StringComparison.Ordinal);
}
