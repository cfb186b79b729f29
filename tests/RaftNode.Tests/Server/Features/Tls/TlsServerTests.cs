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
    private const string ServerSubject = "CN=server";

    private readonly (string, string) _clientCertificate = server.Certificates.Issue("client", "client");

    public async Task InitializeAsync() => Assert.Equal("OK", await SetAsync(
        [.. server.Certificates.Settings.Select(word => word.TrimStart('-')), "tls-port", $"{server.Port}", "tls-auth-clients", "yes",
            "tls-protocols", ""]));

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public async Task Large_values_and_pipelines_arrive_intact_when_the_client_reads_late()
    {
        using var client = await TlsClient.ConnectAsync(server.Port, _clientCertificate);
        var values = ((int[])[1, 16_340, 16_384, 40_000, 65_536, 3_000_000]).Select(length => new Random(length).GetHexString(length));
        foreach (var value in values)
        {
            await client.SendAsync($"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n${value.Length}\r\n{value}\r\nGET k\r\nGET k\r\nGET k\r\n");
        }

        await client.SendAsync(string.Concat(Enumerable.Repeat("PING\r\n", 9000)) + "QUIT\r\n");

        foreach (var value in values)
        {
            Assert.Equal("+OK", await client.ReadLineAsync());
            for (var i = 0; i < 3; i++)
            {
                Assert.Equal(($"${value.Length}", value), (await client.ReadLineAsync(), await client.ReadLineAsync()));
            }
        }

        for (var i = 0; i < 9000; i++)
        {
            Assert.Equal("+PONG", await client.ReadLineAsync());
        }

        Assert.Equal(("+OK", null), (await client.ReadLineAsync(), await client.ReadLineAsync()));
    }

    [Fact]
    public async Task A_stalled_handshake_does_not_block_other_clients()
    {
        await using var stalled = await TextClient.ConnectAsync(new RedisEndpoint("127.0.0.1", server.Port));
        await stalled.SendAsync("\u0016\u0003");

        var subjects = await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => TlsClient.ProbeAsync(server.Port, _clientCertificate)));

        Assert.All(subjects, subject => Assert.Equal(ServerSubject, subject));
    }

    [Fact]
    public async Task A_missing_expired_or_untrusted_certificate_is_rejected_with_the_cause()
    {
        using var foreign = new Certificates();

        Assert.Null(await TlsClient.ProbeAsync(server.Port));
        await WaitForLogAsync("the peer did not present a certificate");
        Assert.Null(await TlsClient.ProbeAsync(server.Port, foreign.Issue("client", "client")));
        await WaitForLogAsync("its certificate could not be verified against tls-ca-cert-file");
        Assert.Null(await TlsClient.ProbeAsync(server.Port, server.Certificates.Issue("old", "client", hasExpired: true)));
        await WaitForLogAsync("certificate has expired");
    }

    [Fact]
    public async Task An_optional_client_certificate_may_be_missing_but_not_invalid()
    {
        await SetAsync("tls-auth-clients", "optional");

        Assert.Equal(ServerSubject, await TlsClient.ProbeAsync(server.Port));
        Assert.Null(await TlsClient.ProbeAsync(server.Port, server.Certificates.Issue("old", "client", hasExpired: true)));
    }

    [Fact]
    public async Task Plaintext_on_the_TLS_port_and_TLS_on_the_plaintext_port_are_rejected_with_the_cause()
    {
        await using var plaintext = await TextClient.ConnectAsync(new RedisEndpoint("127.0.0.1", server.Port));

        Assert.Null(await plaintext.ExecuteAsync("PING"));
        await WaitForLogAsync("the peer is not using TLS");
        Assert.Null(await TlsClient.ProbeAsync(server.Process.Endpoint.Port));
        await WaitForLogAsync("TLS clients must connect to tls-port");
    }

    [Fact]
    public async Task Only_the_configured_TLS_versions_are_accepted()
    {
        Assert.Equal(ServerSubject, await TlsClient.ProbeAsync(server.Port, _clientCertificate, SslProtocols.Tls12));

        await SetAsync("tls-protocols", "tlsv1.3");

        Assert.Null(await TlsClient.ProbeAsync(server.Port, _clientCertificate, SslProtocols.Tls12));
        await WaitForLogAsync("no TLS version in common (tls-protocols)");
    }

    [Fact]
    public async Task Config_set_is_atomic_and_keeps_open_connections()
    {
        using var earlier = await TlsClient.ConnectAsync(server.Port, _clientCertificate);
        var ((file, key), port) = (server.Certificates.Issue("next", "127.0.0.1"), FreePorts.Next());
        string[] change = ["tls-cert-file", file, "tls-port", $"{port}", "tls-key-file", key];

        Assert.Contains("does not match", await SetAsync("tls-cert-file", file));
        Assert.Contains("Either tls-ca-cert-file or", await SetAsync("tls-ca-cert-file", ""));
        Assert.Contains("tls-protocols must be", await SetAsync("tls-protocols", "SSLv2"));
        Assert.Contains("configuration. tls-ciphers ", await SetAsync("tls-ciphers", "none-such"));
        Assert.Contains("Unable to listen", await SetAsync([.. change, "port", $"{server.HttpPort}"]));
        Assert.Equal(ServerSubject, await TlsClient.ProbeAsync(server.Port, _clientCertificate));

        Assert.Equal("OK", await SetAsync([.. change, "bind", "127.0.0.1"]));
        Assert.Equal("CN=next", await TlsClient.ProbeAsync(port, _clientCertificate));
        Assert.Null(await TlsClient.ProbeAsync(server.Port, _clientCertificate));
        Assert.Equal("+PONG", await earlier.ExecuteAsync("PING"));
    }

    [Fact]
    public async Task Changed_certificate_and_key_files_are_loaded_once_they_match()
    {
        var (used, renewed) = (server.Certificates.Issue("used", "127.0.0.1"), server.Certificates.Issue("renewed", "127.0.0.1"));
        await SetAsync("tls-cert-file", used.File, "tls-key-file", used.KeyFile);

        File.Move(renewed.File, used.File, overwrite: true);
        await WaitForLogAsync("used.key does not match");
        Assert.Equal("CN=used", await TlsClient.ProbeAsync(server.Port, _clientCertificate));
        File.Move(renewed.KeyFile, used.KeyFile, overwrite: true);
        await WaitForLogAsync("CN=renewed");

        Assert.Equal("CN=renewed", await TlsClient.ProbeAsync(server.Port, _clientCertificate));
    }

    [Theory]
    [InlineData("/health")]
    [InlineData("/metrics")]
    public async Task Https_does_not_require_a_client_certificate(string path)
    {
        using var client = await TlsClient.ConnectAsync(server.HttpPort);

        Assert.StartsWith("HTTP/1.1 ", await client.ExecuteAsync($"GET {path} HTTP/1.1\r\n"));
    }

    [Fact]
    public async Task The_health_check_works_without_a_plaintext_port()
    {
        var setup = ServerSetup.Read(CommandLine.Read([.. server.Certificates.Settings, "--port", "0", "--tls-port", $"{server.Port}"]));

        await Eventually.Is(() => HealthCheck.Run(setup.Configuration, TextWriter.Null) == 0);
    }

    private Task<string> SetAsync(params string[] words) => RaftGroupServers.SendForTextAsync(server.Process, ["CONFIG", "SET", .. words]);

    private Task WaitForLogAsync(string text) =>
        Eventually.Is(() => File.ReadAllText(Path.Combine(server.Process.DataDirectory, "log")).Contains(text));
}
