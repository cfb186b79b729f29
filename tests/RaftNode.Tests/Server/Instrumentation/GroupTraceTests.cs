using RedisLib;
using TestServers;

namespace RaftNode.Tests.Server.Instrumentation;

/// <summary>Tests that a trace propagates from a client through a Raft group of real servers, which export their spans over OTLP.</summary>
public sealed class GroupTraceTests(TracedGroup group) : IClassFixture<TracedGroup>
{
    [Fact]
    public async Task A_write_is_followed_from_its_client_to_the_disks_and_the_data_of_all_members()
    {
        WriteResult written = default;
        var spans = await group.TraceAsync(7, async () => written = await group.Client.WriteAsync("a", "1"u8.ToArray()));

        var leader = group.ServiceOf(written.ServedBy);
        var followers = new[] { "raft-1", "raft-2", "raft-3" }.Except([leader]).ToArray();
        Assert.Equal(["SET", "append", "commit"], NamesOf(leader, spans));
        Assert.All(followers, follower => Assert.Equal(["append", "apply"], NamesOf(follower, spans)));
        var command = spans.Single(span => span.Name == "SET");
        Assert.All(spans.Except([command]), span => Assert.Equal(command.Id, span.ParentId));
    }

    [Fact]
    public async Task A_read_of_the_leader_shows_how_long_the_group_took_to_confirm_it()
    {
        ReadResult read = default;
        var spans = await group.TraceAsync(2, async () => read = await group.Client.ReadAsync("a"));

        Assert.Equal(["GET", "confirm"], NamesOf(group.ServiceOf(read.ServedBy), spans));
    }

    [Fact]
    public async Task A_read_of_a_follower_is_in_the_trace_too()
    {
        await using var reader = await group.ConnectAsync(ReadPreference.Replica);
        ReadResult read = default;
        var spans = await group.TraceAsync(1, async () => read = await reader.ReadAsync("a"));

        Assert.NotEqual(read.Master, read.ServedBy);
        Assert.Equal(["GET"], NamesOf(group.ServiceOf(read.ServedBy), spans));
    }

    [Fact]
    public async Task A_write_without_a_trace_is_told_by_the_leader_alone()
    {
        var leader = group.Client.MasterEndpoint;
        await group.AskUntilSeenAsync(leader, "LPUSH", "untraced", "1");

        // Followers export spans in order, so any spans for the untraced write would arrive before the spans for this later write.
        await group.TraceAsync(7, async () => await group.Client.WriteAsync("a", "2"u8.ToArray()));
        Assert.Equal([group.ServiceOf(leader)], await group.AskUntilSeenAsync(leader, "LPUSH", "untraced", "2"));
    }

    private static IEnumerable<string> NamesOf(string service, IEnumerable<ReceivedSpan> spans) =>
        spans.Where(span => span.Service == service).Select(span => span.Name).Order(StringComparer.Ordinal);
}
