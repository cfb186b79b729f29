using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Polly.CircuitBreaker;
using ServiceDefaults.Resilience;

namespace ApiService.Tests.Defaults;

public sealed class HttpResilienceTests : IDisposable
{
    private readonly ScriptedServer _server = new();
    private readonly ServiceProvider _provider;
    private readonly HttpClient _client;

    public HttpResilienceTests()
    {
        var services = new ServiceCollection().AddHttpResilience();
        services.AddHttpClient("test").ConfigurePrimaryHttpMessageHandler(() => _server);
        _provider = services.BuildServiceProvider();
        _client = _provider.GetRequiredService<IHttpClientFactory>().CreateClient("test");
    }

    public void Dispose()
    {
        _client.Dispose();
        _provider.Dispose();
        _server.Dispose();
    }

    [Fact]
    public async Task A_read_is_retried_after_a_transient_failure()
    {
        _server.RespondWith(HttpStatusCode.ServiceUnavailable, HttpStatusCode.BadGateway, HttpStatusCode.OK);

        using var response = await _client.GetAsync(new Uri("http://one.test/"));

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(3, _server.Requests);
    }

    [Theory]
    [InlineData("PUT")]
    [InlineData("DELETE")]
    public async Task An_idempotent_write_is_retried(string method)
    {
        _server.RespondWith(HttpStatusCode.ServiceUnavailable, HttpStatusCode.OK);
        using var request = new HttpRequestMessage(new HttpMethod(method), "http://one.test/") { Content = JsonContent.Create("value") };

        using var response = await _client.SendAsync(request);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(2, _server.Requests);
    }

    [Theory]
    [InlineData("POST")]
    [InlineData("PATCH")]
    [InlineData("CONNECT")]
    public async Task A_request_that_is_not_idempotent_is_sent_once(string method)
    {
        _server.RespondWith(HttpStatusCode.ServiceUnavailable, HttpStatusCode.OK);
        using var request = new HttpRequestMessage(new HttpMethod(method), "http://one.test/");

        using var response = await _client.SendAsync(request);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.Equal(1, _server.Requests);
    }

    [Fact]
    public async Task A_request_with_a_stream_body_is_not_retried()
    {
        _server.RespondWith(HttpStatusCode.ServiceUnavailable, HttpStatusCode.OK);
        using var content = new StreamContent(new MemoryStream([1]));

        using var response = await _client.PutAsync(new Uri("http://one.test/"), content);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
    }

    [Fact]
    public async Task A_client_error_is_not_retried()
    {
        _server.RespondWith(HttpStatusCode.NotFound, HttpStatusCode.OK);

        using var response = await _client.GetAsync(new Uri("http://one.test/"));

        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
    }

    [Fact]
    public async Task The_circuit_breaker_opens_only_for_the_failing_host()
    {
        _server.RespondWith(HttpStatusCode.InternalServerError);
        for (var request = 0; request < HttpResilience.BreakerMinimumRequests; request++)
        {
            using var response = await _client.PostAsync(new Uri("http://broken.test/"), null);
        }

        await Assert.ThrowsAsync<BrokenCircuitException>(() => _client.PostAsync(new Uri("http://broken.test/"), null));

        _server.RespondWith(HttpStatusCode.OK);
        using var other = await _client.PostAsync(new Uri("http://other.test/"), null);
        Assert.Equal(HttpStatusCode.OK, other.StatusCode);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(3600, 5)]
    public void Retry_After_is_honored_up_to_a_limit(int requested, int expected)
    {
        using var response = new HttpResponseMessage(HttpStatusCode.ServiceUnavailable);
        response.Headers.RetryAfter = new(TimeSpan.FromSeconds(requested));

        Assert.Equal(TimeSpan.FromSeconds(expected), HttpResilience.RetryAfter(response));
    }

    /// <summary>An HTTP handler that returns a scripted sequence of status codes and then repeats the last one.</summary>
    private sealed class ScriptedServer : HttpMessageHandler
    {
        private readonly Queue<HttpStatusCode> _statuses = [];

        public int Requests { get; private set; }

        public void RespondWith(params HttpStatusCode[] statuses)
        {
            _statuses.Clear();
            Array.ForEach(statuses, _statuses.Enqueue);
        }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Requests++;
            return Task.FromResult(new HttpResponseMessage(_statuses.Count > 1 ? _statuses.Dequeue() : _statuses.Peek()));
        }
    }
}
