using System.Net;
using ApiService.Tests.Support;
using TestServers;

namespace ApiService.Tests.Problems;

/// <summary>Tests how the API responds while a Raft group loses its leader.</summary>
public abstract class RaftFailoverTests(string client) : IAsyncLifetime
{
    private RaftGroupServers? _servers;
    private RunningApi? _api;

    private RunningApi Api => _api!;

    public async Task InitializeAsync()
    {
        _servers = await RaftGroupServers.FormAsync();
        _api = new RunningApi(new Dictionary<string, string>
        {
            ["Redis:Client"] = client,
            ["Redis:Mode"] = "Raft",
            ["ConnectionStrings:raft"] = Support.Topologies.ConnectionString(_servers),
        });
    }

    public async Task DisposeAsync()
    {
        await Api.DisposeAsync();
        foreach (var server in _servers!.Servers.Where(server => server.IsRunning))
        {
            server.Resume();
        }

        await _servers.DisposeAsync();
    }

    [Theory]
    [InlineData("kill")]
    [InlineData("pause")]
    [Trait("Duration", "Long")]
    public async Task Every_call_succeeds_or_returns_Retry_After_and_acknowledged_writes_are_readable(string fault)
    {
        await Eventually.Is(async () => (await WriteAsync(0)).StatusCode == HttpStatusCode.OK);
        var old = await _servers!.LeaderAsync();
        if (fault == "kill")
        {
            await old.KillAsync();
        }
        else
        {
            old.Pause();
        }

        const int Writes = 50;
        var acknowledged = 0;
        var rejected = new List<(HttpStatusCode Status, bool SaysWhen)>();
        await Eventually.Is(async () =>
        {
            // Return early only if a write is rejected. Waiting one polling interval after every write would use a third of the timeout.
            for (; acknowledged < Writes; acknowledged++)
            {
                using var response = await WriteAsync(acknowledged);
                if (response.StatusCode != HttpStatusCode.OK)
                {
                    rejected.Add((response.StatusCode, response.Headers.Contains("Retry-After")));
                    return false;
                }
            }

            return true;
        }).WaitAsync(Eventually.DefaultDeadline);
        Assert.All(rejected, result => Assert.Equal((HttpStatusCode.ServiceUnavailable, true), result));

        await Eventually.Is(async () => (await Api.GetAsync("/topologies"))[0].GetProperty("health").GetString() == "Degraded");
        foreach (var number in Enumerable.Range(0, Writes))
        {
            var result = await Api.GetAsync($"/cache?key=k{number}");
            Assert.Equal($"{number}", result.GetProperty("value").GetString());
            Assert.NotEqual($"{old.Endpoint}", result.GetProperty("servedBy").GetString());
        }
    }

    private Task<HttpResponseMessage> WriteAsync(int number) => Api.Client.PostAsync(
        new Uri("/cache", UriKind.Relative),
        new StringContent(
            $$"""{"key":"k{{number}}","value":"{{number}}"}""", new System.Net.Http.Headers.MediaTypeHeaderValue("application/json")));
}

public sealed class RaftFailoverTestsOverRedisLib() : RaftFailoverTests("RedisLib");

public sealed class RaftFailoverTestsOverStackExchange() : RaftFailoverTests("StackExchange");
