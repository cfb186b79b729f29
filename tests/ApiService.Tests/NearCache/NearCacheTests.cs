using System.Net;
using TestServers;

namespace ApiService.Tests.NearCache;

[Collection(Support.Topologies.Collection)]
public sealed class NearCacheTests(Support.Topologies topologies)
{
    [Theory]
    [InlineData("master-replica", "RedisLib")]
    [InlineData("sentinel", "RedisLib")]
    [InlineData("cluster", "RedisLib")]
    [InlineData("raft", "RedisLib")]
    [InlineData("sentinel", "StackExchange")]
    public async Task The_first_read_is_remote_and_later_reads_are_served_from_the_near_cache(string mode, string client)
    {
        var api = topologies.GetApi(client);
        var path = $"/{mode}/near-cache?key=near-{client}";

        var first = await api.GetAsync(path);
        Assert.False(first.GetProperty("isLocal").GetBoolean());
        Assert.Null(first.GetProperty("preview").GetString());

        foreach (var (value, preview) in new[] { ("short", "short"), (new string('x', 2000), new string('x', 1024)) })
        {
            await api.WriteAsync($"/{mode}/cache", $"near-{client}", value);
            await Eventually.Is(async () => await api.GetAsync(path) is var read
                && read.GetProperty("isLocal").GetBoolean() && read.GetProperty("preview").GetString() == preview);
        }
    }

    [Theory]
    [InlineData("/raft/near-cache", "key")]
    [InlineData("/other/near-cache?key=k", "mode")]
    public async Task The_error_for_an_invalid_request_names_the_field(string path, string field) =>
        Assert.True((await topologies.Api.GetAsync(path, HttpStatusCode.BadRequest)).GetProperty("errors").TryGetProperty(field, out _));

    [Fact]
    public async Task The_docs_link_to_the_page()
    {
        Assert.Contains("(/docs/near-cache)", await topologies.Api.Client.GetStringAsync("/openapi/v1.json"));
        Assert.Contains("<h1>Local and remote reads", await topologies.Api.Client.GetStringAsync("/docs/near-cache"));
    }
}
