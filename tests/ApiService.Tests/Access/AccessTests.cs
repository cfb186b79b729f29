using System.Net;
using ApiService.Tests.Support;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace ApiService.Tests.Access;

/// <summary>Tests who can call the API, with and without a key.</summary>
public sealed class AccessTests(AccessTests.Apis apis) : IClassFixture<AccessTests.Apis>
{
    private const string Key = "0123456789abcdefKEY";

    /// <summary>A route that returns 400 without contacting a server, so any other status comes from the access check.</summary>
    private const string Route = "/fillcluster?count=0";

    [Theory]
    [InlineData(400, Route, $"X-Api-Key: {Key}")]
    [InlineData(400, Route, $"X-Api-Key: {Key}", "Host: api.example")]
    [InlineData(401, Route)]
    [InlineData(401, Route, "X-Api-Key: 0123456789abcdefkey")]
    [InlineData(401, Route, "X-Api-Key: 0123456789abcdef")]
    [InlineData(401, "/health/cache?key=k")]
    [InlineData(401, "/no-such-route")]
    [InlineData(200, "/alive", "Host: 10.0.0.1")]
    [InlineData(200, "/")]
    [InlineData(200, "/docs/near-cache")]
    public async Task A_published_API_needs_its_key(int status, string path, params string[] headers) =>
        Assert.Equal(status, await SendAsync(apis.Published, path, headers));

    [Fact]
    public void Only_the_probes_and_the_documentation_are_public() => Assert.Equal(
        ["/", "/alive", "/docs/near-cache", "/health", "/openapi/{documentName}.json", "docs/{**path}"],
        apis.Published.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .Where(endpoint => endpoint.Metadata.GetMetadata<IAllowAnonymous>() is not null)
            .Select(endpoint => endpoint.RoutePattern.RawText).Order(StringComparer.Ordinal));

    [Fact]
    public async Task A_probe_without_the_key_gets_only_the_status()
    {
        Assert.Equal("""{"status":"Healthy","checks":[]}""", $"{await apis.Published.GetAsync("/alive")}");
        Assert.NotEmpty((await apis.Local.GetAsync("/alive")).GetProperty("checks").EnumerateArray());
    }

    [Fact]
    public async Task The_document_asks_for_the_key_only_if_there_is_one()
    {
        var published = await apis.Published.GetAsync("/openapi/v1.json");

        var scheme = published.GetProperty("components").GetProperty("securitySchemes").GetProperty("ApiKey");
        var security = published.GetProperty("paths").GetProperty("/cache").GetProperty("get").GetProperty("security");
        Assert.Equal("X-Api-Key", scheme.GetProperty("name").GetString());
        Assert.True(Assert.Single(security.EnumerateArray()).TryGetProperty("ApiKey", out _));
        Assert.DoesNotContain("ApiKey", $"{await apis.Local.GetAsync("/openapi/v1.json")}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(400, Route)]
    [InlineData(400, Route, "Host: [::1]:5180")]
    [InlineData(400, Route, "Sec-Fetch-Site: none")]
    [InlineData(400, Route, "Sec-Fetch-Site: same-origin")]
    [InlineData(400, Route, "Host: localhost:5180", "Origin: http://localhost:5180", "Referer: http://localhost:5180/docs/")]
    [InlineData(403, Route, "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: image")]
    [InlineData(403, Route, "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: document")]
    [InlineData(403, Route, "Sec-Fetch-Site: same-site")]
    [InlineData(403, Route, "Sec-Fetch-Site: none", "Sec-Purpose: prefetch")]
    [InlineData(403, Route, "Origin: null")]
    [InlineData(403, Route, "Host: localhost:5180", "Referer: http://localhost:51800/")]
    [InlineData(403, Route, "Host: localhost.example", "Sec-Fetch-Site: same-origin")]
    [InlineData(403, Route, "Host: 0.0.0.0")]
    [InlineData(403, Route, "Host: [::ffff:7f00:1]:5180")]
    [InlineData(403, Route, "Host: 127.0.0.2")]
    [InlineData(403, "/health", "Host: rebound.example")]
    [InlineData(200, "/", "Sec-Fetch-Site: same-site", "Sec-Fetch-Dest: document")]
    [InlineData(403, "/docs/near-cache", "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: iframe")]
    public async Task A_local_API_rejects_other_websites(int status, string path, params string[] headers) =>
        Assert.Equal(status, await SendAsync(apis.Local, path, headers));

    [Fact]
    public void A_local_API_rejects_other_machines()
    {
        var context = new Microsoft.AspNetCore.Http.DefaultHttpContext();
        (context.Connection.RemoteIpAddress, context.Request.Host) = (IPAddress.Parse("192.0.2.1"), new("localhost"));

        Assert.NotNull(ApiService.Access.LocalRequests.FindError(context, allowsLinks: true));
    }

    private static async Task<int> SendAsync(RunningApi api, string path, string[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        foreach (var header in headers.Select(line => line.Split(": ")))
        {
            request.Headers.Add(header[0], header[1]);
        }

        using var response = await api.Client.SendAsync(request);
        return (int)response.StatusCode;
    }

    public sealed class Apis : IDisposable
    {
        internal RunningApi Local { get; } = new(new Dictionary<string, string> { ["ConnectionStrings:master-replica"] = "127.0.0.1:1" });

        internal RunningApi Published { get; } =
            new(new Dictionary<string, string> { ["ConnectionStrings:master-replica"] = "127.0.0.1:1", ["Access:Key"] = Key });

        public void Dispose()
        {
            Local.Dispose();
            Published.Dispose();
        }
    }
}
