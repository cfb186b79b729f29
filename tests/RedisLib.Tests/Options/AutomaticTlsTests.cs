using Microsoft.Extensions.Configuration;
using TestServers;

namespace RedisLib.Tests.Options;

public sealed class AutomaticTlsTests : IDisposable
{
    private const string ConnectionString = "localhost:7001,localhost:7002,ssl=true,sslHost=localhost,password=secret";

    private readonly Certificates _certificates = new();
    private readonly ConfigurationManager _settings = new()
    {
        ["Redis:Mode"] = "master-replica",
        ["ConnectionStrings:master-replica"] = ConnectionString,
        ["MASTER_REPLICA_URI"] = "redis://:secret@localhost:6000",
        ["MASTER_REPLICA_ENDPOINTS"] = "localhost:6001,localhost:6002",
    };

    public AutomaticTlsTests() =>
        _settings["MASTER_REPLICA_TLSAUTHORITY"] = Convert.ToBase64String(File.ReadAllBytes(_certificates.AuthorityFile));

    public void Dispose()
    {
        _settings.Dispose();
        _certificates.Dispose();
    }

    [Theory]
    [InlineData(null)]
    [InlineData(ConnectionString)]
    public void An_app_that_turns_tls_off_uses_the_plaintext_ports(string? copy)
    {
        (_settings["Redis:Tls"], _settings["Redis:ConnectionString"]) = ("false", copy);

        var options = RedisSettings.Read(_settings);

        Assert.Equal((null, "secret"), (options.Tls, options.Password));
        Assert.Equal([6001, 6002], options.Endpoints.Select(endpoint => endpoint.Port));
    }

    [Theory]
    [InlineData("Redis:TlsHost")]
    [InlineData("Redis:TlsAuthorityFile")]
    [InlineData("Redis:TlsAuthority")]
    [InlineData("Redis:TlsCertificateFile")]
    [InlineData("Redis:master-replica:TlsHost")]
    public void Tls_settings_for_other_servers_are_ignored(string setting)
    {
        _settings[setting] = "production";

        var options = RedisSettings.Read(_settings, "master-replica");

        Assert.Equal(new RedisTls { Host = "localhost", Authority = _settings["MASTER_REPLICA_TLSAUTHORITY"] }, options.Tls);
        Assert.Equal(7001, options.Endpoints[0].Port);
    }

    [Theory]
    [InlineData("MASTER_REPLICA_URI", "rediss://:secret@localhost:6000")]
    [InlineData("ConnectionStrings:master-replica", "one.example:7001,two.example:7002,ssl=true")]
    [InlineData("Redis:ConnectionString", "localhost:8001,localhost:8002,ssl=true")]
    public void Tls_settings_apply_to_explicit_tls_and_to_other_connection_strings(string setting, string value)
    {
        (_settings[setting], _settings["Redis:TlsHost"]) = (value, "production");

        Assert.Equal("production", RedisSettings.Read(_settings).Tls!.Host);
    }
}
