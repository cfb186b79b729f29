using System.Net;
using System.Text.Json;
using ApiService.Cache;
using ApiService.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using RedisLib;
using TestServers;

namespace ApiService.Tests.Cache;

[Collection(Support.Topologies.Collection)]
public abstract class CacheTests(Support.Topologies topologies, string client)
{
    private readonly RunningApi _api = topologies.GetApi(client);

    [Theory]
    [InlineData("master-replica")]
    [InlineData("sentinel")]
    [InlineData("cluster")]
    public async Task A_written_value_is_read_from_a_replica(string mode)
    {
        var key = NewKey();

        // A new connection hasn't discovered any replicas yet.
        await Eventually.Is(async () => Text(await _api.WriteAsync($"/{mode}/cache", key, "v"), "replica") is not null);
        var write = await _api.WriteAsync($"/{mode}/cache", key, "v");
        AssertResponse(write, mode, key, "v");
        Assert.Equal(Text(write, "master"), Text(write, "servedBy"));

        // Reads go to the master until a replica is known to have the write.
        JsonElement read = default;
        await Eventually.Is(async () =>
            Text(read = await _api.GetAsync($"/{mode}/cache?key={key}"), "servedBy") != Text(write, "servedBy"));
        AssertResponse(read, mode, key, "v");
        Assert.NotEqual(Text(read, "master"), Text(read, "servedBy"));
    }

    [Fact]
    public async Task A_write_to_a_Raft_group_is_immediately_readable()
    {
        for (var i = 0; i < 20; i++)
        {
            var key = NewKey();

            var write = await _api.WriteAsync("/raft/cache", key, "v");
            AssertResponse(write, "raft", key, "v");
            Assert.Equal(Text(write, "master"), Text(write, "servedBy"));
            AssertResponse(await _api.GetAsync($"/raft/cache?key={key}"), "raft", key, "v");
            AssertResponse(await _api.GetAsync($"/raft/cache/random?key={key}"), "raft", key, "v");
        }
    }

    [Fact]
    public async Task Routes_without_a_mode_use_the_configured_default()
    {
        var key = NewKey();

        AssertResponse(await _api.WriteAsync("/cache", key, "v"), "master-replica", key, "v");
        AssertResponse(await ReadAsync($"/cache?key={key}"), "master-replica", key, "v");
        AssertResponse(await ReadAsync($"/cache/random?key={key}"), "master-replica", key, "v");
    }

    [Theory]
    [InlineData("master-replica", 3)]
    [InlineData("sentinel", 3)]
    [InlineData("cluster", 2)]
    [InlineData("raft", 3)]
    public async Task Random_reads_come_from_every_node_that_may_serve_the_key(string mode, int nodes)
    {
        var key = NewKey();
        await _api.WriteAsync($"/{mode}/cache", key, "v");

        var servedBy = new HashSet<string?>();
        await Eventually.Is(async () =>
        {
            servedBy.Add(Text(await _api.GetAsync($"/{mode}/cache/random?key={key}"), "servedBy"));
            return servedBy.Count == nodes;
        });
    }

    [Theory]
    [InlineData("é😀\n\"\\<&>")]
    [InlineData("")]
    public async Task Any_text_round_trips_unchanged(string value)
    {
        var key = NewKey() + "é 😀&=+/";

        await _api.WriteAsync("/cache", key, value);

        AssertResponse(await ReadAsync($"/cache?key={Uri.EscapeDataString(key)}"), "master-replica", key, value);
    }

    [Fact]
    public async Task A_large_value_round_trips_unchanged()
    {
        var value = string.Concat(Enumerable.Repeat("0123456789abcdé\n", 1024 * 1024));
        var key = NewKey();

        await _api.WriteAsync("/cache", key, value);

        Assert.True(value == Text(await ReadAsync($"/cache?key={key}"), "value"));
    }

    [Theory]
    [InlineData("/cache")]
    [InlineData("/cluster/cache")]
    [InlineData("/sentinel/cache/random")]
    public async Task An_unknown_key_returns_404_with_the_node_that_served_it(string path)
    {
        var problem = await _api.GetAsync($"{path}?key=nobody-wrote-this", HttpStatusCode.NotFound);

        Assert.Equal("No such key", Text(problem, "title"));
        Assert.Equal("nobody-wrote-this", Text(problem, "key"));
        Assert.Equal(client, Text(problem, "client"));
        Assert.True(RedisEndpoint.TryParse(Text(problem, "servedBy"), out _));
        Assert.True(RedisEndpoint.TryParse(Text(problem, "master"), out _));
    }

    [Theory]
    [InlineData("/cache", "key")]
    [InlineData("/cache?key=", "key")]
    [InlineData("/cluster/cache/random", "key")]
    [InlineData("/raffle/cache?key=k", "mode")]
    [InlineData("/raffle/cache/random?key=k", "mode")]
    public async Task A_read_with_bad_input_names_the_field(string path, string field) =>
        AssertInvalidField(field, await _api.GetAsync(path, HttpStatusCode.BadRequest));

    [Fact]
    public async Task A_key_that_is_too_long_is_rejected_by_reads_and_writes()
    {
        var key = new string('é', CacheLimits.MaxKeyBytes / 2) + 'k';

        AssertInvalidField("key", await _api.GetAsync($"/cache?key={key}", HttpStatusCode.BadRequest));
        AssertInvalidField(
            "key", await _api.PostAsync("/cache", JsonSerializer.Serialize(new { key, value = "v" }), HttpStatusCode.BadRequest));
    }

    [Theory]
    [InlineData("/cache", """{"value":"v"}""", "key")]
    [InlineData("/sentinel/cache", """{"key":"k"}""", "value")]
    [InlineData("/cluster/cache", """{"key":"k","value":1}""", "value")]
    [InlineData("/raffle/cache", """{"key":"k","value":"v"}""", "mode")]
    public async Task A_write_with_bad_input_names_the_field(string path, string body, string field) =>
        AssertInvalidField(field, await _api.PostAsync(path, body, HttpStatusCode.BadRequest));

    [Fact]
    public async Task The_error_for_an_unknown_mode_lists_the_valid_modes()
    {
        var problem = await _api.GetAsync("/raffle/cache?key=k", HttpStatusCode.BadRequest);

        Assert.Contains(
            "master-replica, sentinel, cluster, raft",
            problem.GetProperty("errors").GetProperty("mode")[0].GetString(),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_of_the_wrong_type_returns_409_with_the_server_error()
    {
        var key = NewKey();
        var redis = _api.Services.GetRequiredKeyedService<IRedisConnection>("sentinel");
        await redis.ExecuteAsync(RedisCommand.Create("RPUSH", key, "a"));

        await Eventually.Is(async () => Text(await _api.GetAsync($"/sentinel/cache?key={key}", HttpStatusCode.Conflict), "detail")!
            .StartsWith("WRONGTYPE", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("GET", "/nowhere", HttpStatusCode.NotFound)]
    [InlineData("DELETE", "/cache?key=k", HttpStatusCode.MethodNotAllowed)]
    [InlineData("POST", "/cache", HttpStatusCode.UnsupportedMediaType)]
    public async Task Routing_errors_are_returned_as_problem_details(string method, string path, HttpStatusCode status)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path) { Content = new StringContent("key=k") };
        using var response = await _api.Client.SendAsync(request);

        Assert.Equal(status, response.StatusCode);
        Assert.Equal("application/problem+json", response.Content.Headers.ContentType?.MediaType);
    }

    [Theory]
    [InlineData("text/plain")]
    [InlineData("application/x-www-form-urlencoded")]
    public async Task An_unsupported_media_type_is_rejected_with_the_required_type(string mediaType)
    {
        using var content = new StringContent("""{"key":"k","value":"v"}""", new System.Net.Http.Headers.MediaTypeHeaderValue(mediaType));
        using var response = await _api.Client.PostAsync(new Uri("/cache", UriKind.Relative), content);

        Assert.Equal(HttpStatusCode.UnsupportedMediaType, response.StatusCode);
        var problem = JsonElement.Parse(await response.Content.ReadAsStringAsync());
        Assert.Contains("Content-Type: application/json", Text(problem, "detail"), StringComparison.Ordinal);
    }

    /// <summary>
    /// Retries a read until the key is found. Replication is asynchronous, so a replica may not have an acknowledged write yet.
    /// </summary>
    private async Task<JsonElement> ReadAsync(string path)
    {
        JsonElement response = default;
        await Eventually.Is(async () => (response = await _api.GetAsync(path)).ValueKind == JsonValueKind.Object);
        return response;
    }

    private void AssertResponse(JsonElement response, string mode, string key, string value)
    {
        Assert.Equal(
            ["mode", "key", "value", "servedBy", "master", "replica", "client"],
            response.EnumerateObject().Select(property => property.Name));
        Assert.Equal(
            (mode, key, value, client), (Text(response, "mode"), Text(response, "key"), Text(response, "value"), Text(response, "client")));
        Assert.All(["servedBy", "master", "replica"], property => Assert.True(RedisEndpoint.TryParse(Text(response, property), out _)));
    }

    private static void AssertInvalidField(string field, JsonElement problem) =>
        Assert.Equal(field, Assert.Single(problem.GetProperty("errors").EnumerateObject()).Name);

    private static string? Text(JsonElement json, string property) => json.GetProperty(property).GetString();

    private static string NewKey() => $"cache-{Guid.NewGuid():N}";
}

public sealed class CacheTestsOverRedisLib(Support.Topologies topologies) : CacheTests(topologies, "RedisLib");

public sealed class CacheTestsOverStackExchange(Support.Topologies topologies) : CacheTests(topologies, "StackExchange");
