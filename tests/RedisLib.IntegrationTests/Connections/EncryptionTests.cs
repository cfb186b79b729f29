using RedisLib.Connections;
using RedisLib.IntegrationTests.Modes;
using TestServers;

namespace RedisLib.IntegrationTests.Connections;

public sealed class EncryptionTests : IDisposable
{
    private readonly Certificates _certificates = new();

    public void Dispose() => _certificates.Dispose();

    [Theory]
    [InlineData(RedisMode.MasterReplica)]
    [InlineData(RedisMode.Sentinel)]
    [InlineData(RedisMode.Cluster)]
    public async Task Every_mode_writes_and_reads_over_TLS(RedisMode mode)
    {
        await using var topology = await FormedTopology.CreateAsync(mode switch
        {
            RedisMode.Sentinel => (ServerGroup)await SentinelServers.StartAsync(replicas: 1, password: "p", certificates: _certificates),
            RedisMode.Cluster => await ClusterServers.StartAsync(password: "p", certificates: _certificates),
            _ => await MasterReplicaServers.StartAsync(replicas: 1, password: "p", certificates: _certificates),
        });

        await topology.WriteAsync("key", "value");

        await Eventually.Is(async () => (await topology.Connection.ReadAsync("key")).Text == "value");
    }

    [Fact]
    public async Task A_rediss_URL_enables_TLS()
    {
        await using var server = await RedisProcess.StartAsync(new RedisProcessOptions { Certificates = _certificates, Password = "p@ss" });
        var options = RedisConnectionString.Parse(RedisMode.MasterReplica, $"rediss://:p@ss@{server.Endpoint}");
        await using var connection = RedisConnection.Create(
            options with { Tls = options.Tls! with { AuthorityFile = _certificates.AuthorityFile } });

        await connection.WriteAsync("key", "value"u8.ToArray());

        Assert.Equal("value", (await connection.ReadAsync("key")).Text);
    }

    [Fact]
    public async Task Large_values_round_trip_alongside_small_commands()
    {
        await using var server = await StartAsync();
        await using var connection = Connect(server);
        await connection.WaitUntilConnectedAsync();
        var value = new byte[20 * 1024 * 1024];
        new Random(7).NextBytes(value);

        var writes = Enumerable.Range(0, 3).Select(i => connection.ExecuteAsync(RedisCommand.Create("SET", $"large:{i}", value)).AsTask());
        var small = Enumerable.Range(0, 1000).Select(i => connection.ExecuteAsync(RedisCommand.Create("SET", $"small:{i}", i)).AsTask());
        await Task.WhenAll(writes.Concat(small));

        Assert.Equal(value, (await connection.ExecuteAsync(RedisCommand.Create("GET", "large:1"))).AsBytes());
        Assert.Equal(1003, (await connection.ExecuteAsync(RedisCommand.Create("DBSIZE"))).AsInt64());
    }

    [Fact]
    public async Task A_certificate_from_an_untrusted_CA_is_rejected()
    {
        await using var server = await StartAsync();
        await using var connection = Connect(server, new RedisTls());

        Assert.Contains("issued by an untrusted certificate authority", await GetConnectErrorAsync(connection), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_certificate_for_another_host_is_rejected_unless_that_host_name_is_configured()
    {
        var (file, keyFile) = _certificates.Issue("other", "redis.example");
        await using var server = await StartAsync($"tls-cert-file {file}", $"tls-key-file {keyFile}");
        await using var connection = Connect(server);
        await using var expecting = Connect(server, _certificates.Tls with { Host = "redis.example" });

        Assert.Contains("issued for 'redis.example', not '127.0.0.1'", await GetConnectErrorAsync(connection), StringComparison.Ordinal);
        await expecting.WaitUntilConnectedAsync();
    }

    [Fact]
    public async Task An_expired_certificate_is_rejected()
    {
        var (file, keyFile) = _certificates.Issue("old", "127.0.0.1", hasExpired: true);
        await using var server = await StartAsync($"tls-cert-file {file}", $"tls-key-file {keyFile}");
        await using var connection = Connect(server);

        Assert.Contains("is expired or not yet valid", await GetConnectErrorAsync(connection), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_certificate_is_sent_to_a_server_that_requires_one()
    {
        var (file, keyFile) = _certificates.Issue("client", "client");
        await using var server = await StartAsync("tls-auth-clients yes");
        await using var without = Connect(server);
        await using var with = Connect(server, _certificates.Tls with { CertificateFile = file, KeyFile = keyFile });

        await with.WaitUntilConnectedAsync();
        Assert.Contains("Redis:TlsCertificateFile", await GetConnectErrorAsync(without), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_with_a_pfx_file_connects_through_a_router_that_requires_sni()
    {
        var (file, keyFile) = _certificates.Issue("named", "localhost");
        var pfx = Path.ChangeExtension(file, "pfx");
        await Tool.RunAsync("openssl", ["pkcs12", "-export", "-in", file, "-inkey", keyFile, "-passout", "pass:secret", "-out", pfx]);
        await using var server = await StartAsync("tls-auth-clients yes", $"tls-cert-file {file}", $"tls-key-file {keyFile}");
        await using var router = new SniRouter(server.Endpoint.Port);
        await using var connection = RedisConnection.Create(new()
        {
            Mode = RedisMode.MasterReplica,
            Endpoints = [router.Endpoint],
            Tls = _certificates.Tls with { CertificateFile = pfx, KeyPassword = "secret" },
        });

        await connection.WriteAsync("key", "value"u8.ToArray());

        Assert.Equal(0, router.Rejected);
    }

    [Fact]
    public async Task A_trusted_certificate_for_the_wrong_purpose_is_not_reported_as_untrusted()
    {
        var (file, keyFile) = _certificates.Issue("client-only", "127.0.0.1");
        const string Request = "req -x509 -new -subj /CN=127.0.0.1 -addext extendedKeyUsage=clientAuth";
        await Tool.RunAsync("openssl", [.. Request.Split(' '), "-key", keyFile, "-out", file]);
        var port = FreePorts.Next();
        await using var server = await RedisProcess.StartAsync(
            $"tls-port {port}", $"tls-cert-file {file}", $"tls-key-file {keyFile}", "tls-auth-clients no");
        await using var connection = new NodeConnection(new() { Endpoint = new("127.0.0.1", port), Tls = new() { AuthorityFile = file } });

        Assert.Contains("certificate failed validation", await GetConnectErrorAsync(connection), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Connecting_with_TLS_to_a_plaintext_port_suggests_checking_the_port()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = new NodeConnection(
            new NodeConnectionOptions { Endpoint = server.Endpoint, Tls = _certificates.Tls, ConnectTimeout = TimeSpan.FromMilliseconds(
                300) });

        Assert.Contains("Check that the port uses TLS", await GetConnectErrorAsync(connection), StringComparison.Ordinal);
    }

    /// <summary>Starts a TLS server. The startup readiness check accepts any server certificate.</summary>
    private Task<RedisProcess> StartAsync(params string[] lines) =>
        RedisProcess.StartAsync(new RedisProcessOptions { Certificates = _certificates, ConfigLines = lines });

    private NodeConnection Connect(RedisProcess server, RedisTls? tls = null) =>
        new(new NodeConnectionOptions
        {
            Endpoint = server.Endpoint,
            Tls = tls ?? _certificates.Tls,
            ConnectTimeout = Eventually.DefaultDeadline,
        });

    private static async Task<string> GetConnectErrorAsync(NodeConnection connection)
    {
        var reason = "";
        await Eventually.Is(async () =>
        {
            try
            {
                await connection.ExecuteAsync(RedisCommand.Create("PING"));
                return false;
            }
            catch (RedisConnectionException exception)
            {
                reason = exception.Message;
                return exception.InnerException is not null;
            }
        });
        Assert.DoesNotContain('\n', reason);
        return reason;
    }
}
