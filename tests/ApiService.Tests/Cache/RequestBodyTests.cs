using System.Net;
using System.Text;
using System.Text.Json;
using System.Threading.RateLimiting;
using ApiService.Cache;
using ApiService.Tests.Support;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RedisLib;
using TestServers;

namespace ApiService.Tests.Cache;

/// <summary>Tests how the API handles request bodies. The test data is sent as Latin-1, so that it can contain invalid UTF-8.</summary>
public sealed class RequestBodyTests(RequestBodyTests.Server server) : IClassFixture<RequestBodyTests.Server>
{
    private const string Json = "application/json";
    private static readonly Uri Route = new("/cache", UriKind.Relative);

    private readonly RunningApi _api = server.Api;

    [Theory]
    [InlineData(Json, """{"other":{"key":1},"Key":"k","VALUE":"a\n\u00e9\ud83d\ude00"}""", "a\né😀")]
    [InlineData(Json, "\u00ef\u00bb\u00bf{\"key\":\"k\",\"value\":\"after a BOM\"}", "after a BOM")]
    [InlineData($"{Json}; charset=\"UTF-8\"", "{\"key\":\"k\",\"value\":\"\u00c3\u00a9\"}", "é")]
    [InlineData($"{Json}; charset=iso-8859-1", "{\"key\":\"k\",\"value\":\"\u00e8\"}", "è")]
    public async Task A_valid_body_is_stored_unchanged(string type, string body, string value)
    {
        Assert.Equal(HttpStatusCode.OK, (await PostAsync(type, body)).Status);
        Assert.Equal(value, (await _api.GetAsync("/cache?key=k")).GetProperty("value").GetString());
    }

    [Theory]
    [InlineData("", "body")]
    [InlineData("null", "body")]
    [InlineData("[]", "body")]
    [InlineData("""{"key":"k","value":v}""", "body")]
    [InlineData("""{"key":"k","value":"v"}x""", "body")]
    [InlineData("{}", "key value")]
    [InlineData("""{"Key":1,"value":"v"}""", "key")]
    [InlineData("""{"key":"k","value":null}""", "value")]
    [InlineData("""{"key":"k","value":{}}""", "value")]
    [InlineData("""{"key":"k","value":"\ud800"}""", "value")]
    [InlineData("{\"key\":\"k\",\"value\":\"\u00ff\"}", "value")]
    public async Task An_invalid_body_is_rejected_with_the_names_of_its_fields(string body, string fields)
    {
        var (status, problem) = await PostAsync(Json, body);

        Assert.Equal(HttpStatusCode.BadRequest, status);
        Assert.Equal(fields, string.Join(' ', problem.GetProperty("errors").EnumerateObject().Select(error => error.Name)));
    }

    [Theory]
    [InlineData("klingon")]
    [InlineData("us-ascii")]
    public async Task A_charset_that_could_alter_the_value_is_rejected(string charset)
    {
        var (status, problem) = await PostAsync($"{Json}; charset={charset}", "{\"key\":\"k\",\"value\":\"\u00ff\"}");

        Assert.Equal(HttpStatusCode.UnsupportedMediaType, status);
        Assert.Contains("charset=utf-8", problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, HttpStatusCode.OK)]
    [InlineData(1, HttpStatusCode.RequestEntityTooLarge)]
    public async Task A_body_can_have_32_MiB(int excess, HttpStatusCode status) =>
        Assert.Equal(status, (await PostAsync(Json, """{"key":"k","value":"v"}""".PadRight((32 << 20) + excess))).Status);

    [Fact]
    public async Task Large_bodies_wait_for_their_turn_or_are_rejected_while_small_ones_pass()
    {
        // These requests have no Content-Length.
        Task<HttpResponseMessage> WriteAsync(int length) =>
            _api.Client.PostAsJsonAsync(Route, new { key = "k", value = new string('v', length) });
        var limiter = _api.Services.GetRequiredService<ConcurrencyLimiter>();
        List<Task<HttpResponseMessage>> waiting;
        using (await limiter.AcquireAsync(BodyLimits.MaxLargeBodies))
        {
            waiting = [.. Enumerable.Range(0, BodyLimits.MaxWaitingBodies).Select(_ => WriteAsync(BodyLimits.LargeBodyBytes))];
            await Eventually.Is(() => limiter.GetStatistics()!.CurrentQueuedCount == waiting.Count);

            using var small = await WriteAsync(BodyLimits.LargeBodyBytes / 2);
            using var rejected = await WriteAsync(BodyLimits.LargeBodyBytes);
            Assert.Equal((HttpStatusCode.OK, HttpStatusCode.ServiceUnavailable), (small.StatusCode, rejected.StatusCode));
            Assert.NotNull(rejected.Headers.RetryAfter);
        }

        Assert.All(await Task.WhenAll(waiting), response => Assert.Equal(HttpStatusCode.OK, response.StatusCode));
    }

    [Fact]
    public async Task Stored_bytes_that_are_not_UTF_8_are_shown_as_replacement_characters()
    {
        byte[] value = [(byte)'a', 0xff, (byte)'b'];
        await _api.Services.GetRequiredKeyedService<IRedisConnection>("master-replica").WriteAsync("binary", value);

        Assert.Equal("a\uFFFDb", (await _api.GetAsync("/cache?key=binary")).GetProperty("value").GetString());
    }

    private async Task<(HttpStatusCode Status, JsonElement Body)> PostAsync(string type, string body)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, Route)
        {
            Content = new ByteArrayContent(Encoding.Latin1.GetBytes(body)) { Headers = { { "Content-Type", type } } },
            Headers = { ExpectContinue = true },
        };
        using var response = await _api.Client.SendAsync(request);
        return (response.StatusCode, await response.Content.ReadFromJsonAsync<JsonElement>());
    }

    /// <summary>Runs the API in the Production environment, in which ASP.NET Core doesn't explain binding errors by default.</summary>
    public sealed class Server : IAsyncLifetime
    {
        private RedisProcess _redis = null!;

        internal RunningApi Api { get; private set; } = null!;

        public async Task InitializeAsync()
        {
            _redis = await RedisProcess.StartAsync();
            Api = new(
                new Dictionary<string, string> { ["ConnectionStrings:master-replica"] = $"{_redis.Endpoint}" },
                host => host.UseEnvironment("Production"));
        }

        public async Task DisposeAsync()
        {
            await Api.DisposeAsync();
            await _redis.DisposeAsync();
        }
    }
}
