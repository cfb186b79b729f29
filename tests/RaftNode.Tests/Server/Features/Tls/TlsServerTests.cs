using System.Security.Authentication;
using RaftNode.Server;
using RaftNode.Server.Configuration;
using RedisLib;
using TestServers;

namespace RaftNode.Tests.Server.Features.Tls;

/// <summary>A fixture that provides a server with plaintext, TLS, and HTTPS ports. The TLS port requires client certificates.</summary>
public class TlsServer : IAsyncLifetime
{
    public Certificates Certificates { get; } = new();

    public int Port { get; } = FreePorts.Next();

    public int HttpPort { get; } = FreePorts.Next();

    public RaftNodeProcess Process { get; private set; } = null!;

    protected virtual bool IsPortable => false;

    public async Task InitializeAsync() => Process = await RaftNodeProcess.StartAsync(
        new Dictionary<string, string> { [Platform.PortableVariable] = IsPortable ? "1" : "0" },
        [.. Certificates.Settings, "--tls-port", $"{Port}", "--http-port", $"{HttpPort}", "--http-tls", "yes", "--logfile", "log"]);

    public async Task DisposeAsync()
    {
        await Process.DisposeAsync();
        Certificates.Dispose();
    }
}

public sealed class PortableTlsServer : TlsServer
{
    protected override bool IsPortable => true;
}

public sealed class OpenSslServerTests(TlsServer server) : TlsServerTests(server), IClassFixture<TlsServer>;

public sealed class PortableTlsServerTests(PortableTlsServer server) : TlsServerTests(server), IClassFixture<PortableTlsServer>;

public abstract class TlsServerTests(TlsServer server) : IAsyncLifetime
{
    private const string Served = "CN=server";

    private readonly (string, string) _own = server.Certificates.Issue("client", "client");

    public async Task InitializeAsync() => Assert.Equal("OK", await SetAsync(
        [.. server.Certificates.Settings.Select(word => word.TrimStart('-')), "tls-port", $"{server.Port}", "tls-auth-clients", "yes",
            "tls-protocols", ""]));

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public async Task Long_values_and_pipelines_arrive_whole_though_the_client_reads_late()
    {
        using var client = await TlsClient.ConnectAsync(server.Port, _own);
        var values = ((int[])[1, 16_340, 16_384, 40_000, 65_536, 3_000_000]).Select(length => new Random(length).GetHexString(length));
        foreach (var value in values)
        {
            await client.SendAsync($"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n${value.Length}\r\n{value}\r\nGET k\r\nGET k\r\nGET k\r\n");
        }

        await client.SendAsync(string.Concat(Enumerable.Repeat("PING\r\n", 9000)) + "QUIT\r\n");

        foreach (var value in values)
        {
            Assert.Equal("+OK", await client.LineAsync());
            for (var i = 0; i < 3; i++)
            {
                Assert.Equal(($"${value.Length}", value), (await client.LineAsync(), await client.LineAsync()));
            }
        }

        for (var i = 0; i < 9000; i++)
        {
            Assert.Equal("+PONG", await client.LineAsync());
        }

        Assert.Equal(("+OK", null), (await client.LineAsync(), await client.LineAsync()));
    }

    [Fact]
    public async Task Many_clients_connect_at_once_beside_a_handshake_that_never_ends()
    {
        await using var silent = await TextClient.ConnectAsync(new RedisEndpoint("127.0.0.1", server.Port));
        await silent.SendAsync("\u0016\u0003");

        var subjects = await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => TlsClient.ProbeAsync(server.Port, _own)));

        Assert.All(subjects, subject => Assert.Equal(Served, subject));
    }

    [Fact]
    public async Task A_missing_expired_or_foreign_certificate_is_refused_with_its_cause()
    {
        using var foreign = new Certificates();

        Assert.Null(await TlsClient.ProbeAsync(server.Port));
        await LogsAsync("the peer did not present a certificate");
        Assert.Null(await TlsClient.ProbeAsync(server.Port, foreign.Issue("client", "client")));
        await LogsAsync("its certificate could not be verified against tls-ca-cert-file");
        Assert.Null(await TlsClient.ProbeAsync(server.Port, server.Certificates.Issue("old", "client", hasExpired: true)));
        await LogsAsync("certificate has expired");
    }

    [Fact]
    public async Task An_optional_certificate_may_be_missing_but_not_wrong()
    {
        await SetAsync("tls-auth-clients", "optional");

        Assert.Equal(Served, await TlsClient.ProbeAsync(server.Port));
        Assert.Null(await TlsClient.ProbeAsync(server.Port, server.Certificates.Issue("old", "client", hasExpired: true)));
    }

    [Fact]
    public async Task A_client_at_the_port_of_the_other_kind_is_refused_with_the_cause()
    {
        await using var clear = await TextClient.ConnectAsync(new RedisEndpoint("127.0.0.1", server.Port));

        Assert.Null(await clear.AskAsync("PING"));
        await LogsAsync("the peer is not using TLS");
        Assert.Null(await TlsClient.ProbeAsync(server.Process.Endpoint.Port));
        await LogsAsync("TLS clients must connect to tls-port");
    }

    [Fact]
    public async Task Only_the_configured_versions_are_spoken()
    {
        Assert.Equal(Served, await TlsClient.ProbeAsync(server.Port, _own, SslProtocols.Tls12));

        await SetAsync("tls-protocols", "tlsv1.3");

        Assert.Null(await TlsClient.ProbeAsync(server.Port, _own, SslProtocols.Tls12));
        await LogsAsync("no TLS version in common (tls-protocols)");
    }

    [Fact]
    public async Task Config_set_changes_all_or_nothing_and_open_connections_stay()
    {
        using var earlier = await TlsClient.ConnectAsync(server.Port, _own);
        var ((file, key), port) = (server.Certificates.Issue("next", "127.0.0.1"), FreePorts.Next());
        string[] change = ["tls-cert-file", file, "tls-port", $"{port}", "tls-key-file", key];

        Assert.Contains("does not match", await SetAsync("tls-cert-file", file));
        Assert.Contains("Either tls-ca-cert-file or", await SetAsync("tls-ca-cert-file", ""));
        Assert.Contains("tls-protocols must be", await SetAsync("tls-protocols", "SSLv2"));
        Assert.Contains("configuration. tls-ciphers ", await SetAsync("tls-ciphers", "none-such"));
        Assert.Contains("Unable to listen", await SetAsync([.. change, "port", $"{server.HttpPort}"]));
        Assert.Equal(Served, await TlsClient.ProbeAsync(server.Port, _own));

        Assert.Equal("OK", await SetAsync([.. change, "bind", "127.0.0.1"]));
        Assert.Equal("CN=next", await TlsClient.ProbeAsync(port, _own));
        Assert.Null(await TlsClient.ProbeAsync(server.Port, _own));
        Assert.Equal("+PONG", await earlier.AskAsync("PING"));
    }

    [Fact]
    public async Task Changed_files_are_taken_once_they_match()
    {
        var (used, renewed) = (server.Certificates.Issue("used", "127.0.0.1"), server.Certificates.Issue("renewed", "127.0.0.1"));
        await SetAsync("tls-cert-file", used.File, "tls-key-file", used.KeyFile);

        File.Move(renewed.File, used.File, overwrite: true);
        await LogsAsync("used.key does not match");
        Assert.Equal("CN=used", await TlsClient.ProbeAsync(server.Port, _own));
        File.Move(renewed.KeyFile, used.KeyFile, overwrite: true);
        await LogsAsync("CN=renewed");

        Assert.Equal("CN=renewed", await TlsClient.ProbeAsync(server.Port, _own));
    }

    [Theory]
    [InlineData("/health")]
    [InlineData("/metrics")]
    public async Task Https_needs_no_certificate_of_the_client(string path)
    {
        using var client = await TlsClient.ConnectAsync(server.HttpPort);

        Assert.StartsWith("HTTP/1.1 ", await client.AskAsync($"GET {path} HTTP/1.1\r\n"));
    }

    [Fact]
    public async Task The_health_check_reaches_a_server_without_a_clear_port()
    {
        var setup = ServerSetup.Read(CommandLine.Read([.. server.Certificates.Settings, "--port", "0", "--tls-port", $"{server.Port}"]));

        await Eventually.Is(() => HealthCheck.Run(setup.Configuration, TextWriter.Null) == 0);
    }

    private Task<string> SetAsync(params string[] words) => RaftGroupServers.AskTextAsync(server.Process, ["CONFIG", "SET", .. words]);

    private Task LogsAsync(string text) => Eventually.Is(() => File.ReadAllText(Path.Combine(server.Process.Folder, "log")).Contains(text));
}
