using RedisLib;
using TestServers;

namespace RaftNode.Tests.Server.Instrumentation;

/// <summary>Tests that a trace propagates from a client through a Raft group of real servers, which export their spans over OTLP.</summary>
public sealed class GroupTraceTests(TracedGroup group) : IClassFixture<TracedGroup>
{
    [Fact]
    public async Task A_write_trace_includes_spans_from_all_nodes()
    {
        WriteResult written = default;
        var spans = await group.TraceAsync(7, async () => written = await group.Client.WriteAsync("a", "1"u8.ToArray()));

        var leader = group.GetServiceName(written.ServedBy);
        var followers = new[] { "raft-1", "raft-2", "raft-3" }.Except([leader]).ToArray();
        Assert.Equal(["SET", "append", "commit"], GetNames(leader, spans));
        Assert.All(followers, follower => Assert.Equal(["append", "apply"], GetNames(follower, spans)));
        var command = spans.Single(span => span.Name == "SET");
        Assert.All(spans.Except([command]), span => Assert.Equal(command.Id, span.ParentId));
    }

    [Fact]
    public async Task A_leader_read_trace_includes_the_confirmation_span()
    {
        ReadResult read = default;
        var spans = await group.TraceAsync(2, async () => read = await group.Client.ReadAsync("a"));

        Assert.Equal(["GET", "confirm"], GetNames(group.GetServiceName(read.ServedBy), spans));
    }

    [Fact]
    public async Task A_follower_read_is_included_in_the_trace()
    {
        await using var reader = await group.ConnectAsync(ReadPreference.Replica);
        ReadResult read = default;
        var spans = await group.TraceAsync(1, async () => read = await reader.ReadAsync("a"));

        Assert.NotEqual(read.Master, read.ServedBy);
        Assert.Equal(["GET"], GetNames(group.GetServiceName(read.ServedBy), spans));
    }

    [Fact]
    public async Task An_untraced_write_creates_spans_only_on_the_leader()
    {
        var leader = group.Client.MasterEndpoint;
        await group.SendUntilExportedAsync(leader, "LPUSH", "untraced", "1");

        // Followers export spans in order, so any spans for the untraced write would arrive before the spans for this later write.
        await group.TraceAsync(7, async () => await group.Client.WriteAsync("a", "2"u8.ToArray()));
        Assert.Equal([group.GetServiceName(leader)], await group.SendUntilExportedAsync(leader, "LPUSH", "untraced", "2"));
    }

    private static IEnumerable<string> GetNames(string service, IEnumerable<ReceivedSpan> spans) =>
        spans.Where(span => span.Service == service).Select(span => span.Name).Order(StringComparer.Ordinal);
}
