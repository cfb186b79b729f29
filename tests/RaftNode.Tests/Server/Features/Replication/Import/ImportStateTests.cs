using RaftNode.Raft.Core.Membership;
using RaftNode.Server.Features.Replication.Import;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Tests.Server.Features.Replication.Import;

/// <summary>Tests the text format of the import state. The format must not change, because it is stored in logs and snapshots.</summary>
public sealed class ImportStateTests
{
    [Fact]
    public void Each_state_round_trips_through_its_text_format()
    {
        var state = new ImportState(0xab, new HostAndPort("::1", 6379));
        (ImportState State, string Text)[] cases =
        [
            (ImportState.None, "1 none"),
            (state with { IsLoading = true }, "1 ab loading ? -1 0 6379 ::1"),
            (state with { Position = new ReplicationPosition("f00", 77), Database = 3 }, "1 ab whole f00 77 3 6379 ::1"),
        ];

        Assert.All(cases, one => Assert.Equal(one, (ImportState.Parse(one.Text), one.State.Text)));
    }

    [Fact]
    public void Each_origin_round_trips_through_its_text_format()
    {
        (ImportState State, string Text)[] cases =
        [
            (ImportState.None, ""),
            (ImportState.None with { Source = "f00" }, "1 source f00"),
            (ImportState.None with { EndedAt = new ReplicationPosition("f00", 77) }, "1 ended f00 77"),
        ];

        Assert.All(cases, one => Assert.Equal(one, (ImportState.None.WithOrigin(one.Text), one.State.OriginText)));
    }

    [Fact]
    public void A_newer_format_version_is_rejected() =>
        Assert.Contains("Upgrade", Assert.Throws<FormatException>(() => ImportState.Parse("2 none")).Message, StringComparison.Ordinal);
}
