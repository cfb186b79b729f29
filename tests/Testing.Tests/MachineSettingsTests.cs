using System.Globalization;
using System.Net;
using RedisTopologies.Testing;
using TestServers;

namespace Testing.Tests;

/// <summary>
/// Tests the test kit with different proxy, culture and temporary directory settings. These tests modify process-wide state.
/// </summary>
public sealed class MachineSettingsTests
{
    [Fact]
    public async Task An_application_is_reached_directly_on_a_machine_with_a_proxy()
    {
        var original = HttpClient.DefaultProxy;
        var proxy = new UnreachableProxy();
        HttpClient.DefaultProxy = proxy;
        try
        {
            await using var shop = await TestApplication.StartAsync(app =>
                app.AddExecutable("api", "node", ".", "-e", "require('http').createServer((_, r) => r.end('ok')).listen(process.env.PORT)")
                    .WithHttpEndpoint(env: "PORT")
                    .WithHttpHealthCheck("/"));
            using var api = shop.CreateHttpClient("api");

            Assert.Equal("ok", await api.GetStringAsync(new Uri("/", UriKind.Relative)));
            Assert.Equal(proxy.Address, HttpClient.DefaultProxy.GetProxy(new Uri("https://example.invalid")));
        }
        finally
        {
            HttpClient.DefaultProxy = original;
        }
    }

    [Fact]
    public async Task A_server_ignores_the_culture_of_the_test()
    {
        // The test projects run without ICU, so build a culture that combines Norwegian and German formatting symbols.
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        (culture.NumberFormat.NegativeSign, culture.NumberFormat.NumberDecimalSeparator) = ("\u200e\u2212", ",");
        culture.DateTimeFormat.TimeSeparator = ".";
        CultureInfo.DefaultThreadCurrentCulture = culture;
        try
        {
            await using var redis = await RaftNodeServer.StartAsync(new() { Settings = ["slowlog-log-slower-than -1", "logfile log"] });

            var setting = await redis.AskAsync("CONFIG", "GET", "slowlog-log-slower-than");
            Assert.Equal("-1", setting.AsMap().Values.Single().AsString());
            Assert.Equal("-1.5", (await redis.AskAsync("INCRBYFLOAT", "number", -1.5)).AsString());
            await redis.StopAsync();
            Assert.All(await File.ReadAllLinesAsync(Path.Combine(redis.Folder, "log")), line => Assert.Matches(@"T\d\d:\d\d:", line));
        }
        finally
        {
            CultureInfo.DefaultThreadCurrentCulture = null;
        }
    }

    [Theory]
    [InlineData("Jürgen's files", 1, false)]
    [InlineData("label=linux,jdk=17", 1, false)]
    [InlineData("workspace-", 12, false)]
    [InlineData("relative", 1, true)]
    public async Task A_server_without_a_port_starts_in_any_temporary_directory(string name, int repeats, bool isRelative)
    {
        using var parent = new TemporaryDirectory();
        var path = Directory.CreateDirectory(Path.Combine(parent.Path, string.Concat(Enumerable.Repeat(name, repeats)))).FullName;

        await WithTemporaryPathAsync(isRelative ? Path.GetRelativePath(".", path) : path, async () =>
        {
            await using var redis = await RaftNodeServer.StartAsync(new() { HasPort = false });
            await using (var client = await StackExchange.Redis.ConnectionMultiplexer.ConnectAsync(redis.ConnectionString))
            {
                Assert.True(await client.GetDatabase().StringSetAsync("key", "value"));
            }

            Assert.StartsWith(path, redis.Folder, StringComparison.Ordinal);
            Assert.StartsWith("!/", redis.Endpoint.Host, StringComparison.Ordinal);
            await redis.DisposeAsync();
            Assert.False(Directory.Exists(Path.GetDirectoryName(redis.Endpoint.Host[1..])));
        });
    }

    [Fact]
    public Task The_error_for_a_missing_temporary_directory_includes_its_path() => WithTemporaryPathAsync("/no-such-directory", async () =>
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => RaftNodeServer.StartAsync());
        Assert.Contains("/no-such-directory", failure.Message, StringComparison.Ordinal);
    });

    private static async Task WithTemporaryPathAsync(string path, Func<Task> test)
    {
        var original = Environment.GetEnvironmentVariable("TMPDIR");
        Environment.SetEnvironmentVariable("TMPDIR", path);
        try
        {
            await test();
        }
        finally
        {
            Environment.SetEnvironmentVariable("TMPDIR", original);
        }
    }

    /// <summary>A proxy that applies to every host, like <c>HTTP_PROXY</c> without <c>NO_PROXY</c>. Nothing listens on its port.</summary>
    private sealed class UnreachableProxy : IWebProxy
    {
        public Uri Address { get; } = new($"http://127.0.0.1:{FreePorts.Next()}");

        public ICredentials? Credentials { get; set; }

        public Uri GetProxy(Uri destination) => Address;

        public bool IsBypassed(Uri host) => false;
    }
}
