using System.Diagnostics;
using TestServers;

namespace AppHost.Tests;

/// <summary>Tests the telemetry of the storefront, which runs here without the AppHost.</summary>
[Trait("Duration", "Long")]
public sealed class StorefrontTests
{
    /// <summary>The timeout for a span. Aspire's Redis client creates its spans every 10 seconds.</summary>
    private static readonly TimeSpan SpanTimeout = TimeSpan.FromSeconds(40);

    [Theory]
    [NightlyData(false)]
    [InlineData(true)]
    public async Task Only_requests_start_traces_and_failures_log_no_keys(bool isResilient)
    {
        await using var redis = await RedisProcess.StartAsync();
        await using var receiver = new OtlpReceiver();
        using var client = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{FreePorts.Next()}") };
        string[] arguments =
        [
            Path.Combine(AppContext.BaseDirectory, "Storefront.dll"), $"--urls={client.BaseAddress}", $"--Resilience={isResilient}",
            $"--ConnectionStrings:cache={redis.Endpoint},asyncTimeout=1000",
        ];
        var start = new ProcessStartInfo("dotnet", arguments) { UseShellExecute = false, RedirectStandardOutput = true };
        foreach (var (name, value) in receiver.EnvironmentFor("store"))
        {
            start.Environment[name] = value;
        }

        // Match Aspire's configuration, which samples every span regardless of its parent.
        start.Environment["OTEL_TRACES_SAMPLER"] = "always_on";
        using var store = Process.Start(start)!;
        var output = store.StandardOutput.ReadToEndAsync();
        try
        {
            await Eventually.Is(async () => await SearchAsync(client) && receiver.Spans.Any(span => span.Name == "GET"), SpanTimeout);
            redis.Pause();
            Assert.True(await SearchAsync(client));
            await redis.KillAsync();
            Assert.True(await SearchAsync(client));
        }
        finally
        {
            store.Kill();
        }

        Assert.All(receiver.Spans.Where(span => span.ParentId.Length == 0), span => Assert.Equal("GET /products", span.Name));
        Assert.DoesNotContain("zebra", await output, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Sends a search, and returns false if the storefront isn't listening yet.</summary>
    private static async Task<bool> SearchAsync(HttpClient client)
    {
        try
        {
            await client.GetStringAsync(new Uri("/products?search=zebra", UriKind.Relative));
            return true;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
