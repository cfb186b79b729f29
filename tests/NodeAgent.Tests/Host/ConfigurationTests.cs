using System.Text;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using NodeAgent.Host.Common;
using NodeAgent.Host.Network;
using NodeAgent.Host.Server;
using RedisLib.Resp;

namespace NodeAgent.Tests.Host;

public sealed class ConfigurationTests
{
    private const string Pem = "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----";

    [Fact]
    public void Tokens_are_replaced_only_in_generated_lines_and_secrets_stay_text()
    {
        const string Secret = "a \"b\" \\x41 @host@ 'é'";
        var settings = new AgentSettings
        {
            Kind = NodeKind.Raft,
            Topology = "cache",
            Configuration = ["raft.addr @host@:1 @address@", "raft.secret @secret@"],
            Users = [new("app", "+@all", "PASSWORD_OF_APP")],
            UserConfiguration = ["own \"@secret@ @host@ $NODE\""],
        };
        var secrets = new NodeSecrets(_ => Secret);

        var text = new ServerConfiguration(settings, secrets, new(settings, secrets)).Render(new("::1", "cache-1", 6379), ["last 1"]);

        string[][] expected =
        [
            ["raft.addr", "cache-1:1", "::1"], ["raft.secret", Secret], ["user", "app", "on", $">{Secret}", "+@all"],
            ["own", "@secret@ @host@ $NODE"], ["last", "1"], [],
        ];
        Assert.Equal(expected, text.Split('\n').Select(Split));

        static string[] Split(string line) =>
            InlineWords.TrySplit(Encoding.UTF8.GetBytes(line), out var words) ? [.. words.Select(Encoding.UTF8.GetString)] : [line];
    }

    [Theory]
    [InlineData("REDIS_PASSWORD", "", "is empty")]
    [InlineData("REDIS_PASSWORD", "\n", "is empty")]
    [InlineData("REDIS_PASSWORD", "hidden\nport 0", "line break")]
    [InlineData("PEER_SECRET", null, "is empty")]
    [InlineData("PASSWORD_OF_APP", "", "is empty")]
    [InlineData("PASSWORD_OF_APP", "hidden\rport 0", "line break")]
    public void An_invalid_secret_is_named_but_not_shown(string variable, string? value, string advice)
    {
        var error = Assert.Throws<StartException>(
            () => new NodeSecrets(name => name == variable ? value : "valid").Read("PASSWORD_OF_APP"));

        Assert.StartsWith(variable, error.Message);
        Assert.Contains(advice, error.Message);
        Assert.DoesNotContain("hidden", error.Message);
    }

    [Theory]
    [InlineData("TLS_AUTHORITY", null, "does not contain a PEM file")]
    [InlineData("TLS_CERTIFICATE", "MIIKAQIBAzCCCbc=", "Convert a PFX or DER file")]
    [InlineData("TLS_KEY", "/home/me/key.pem", "base64 -w0 FILE")]
    [InlineData("TLS_KEY", "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----", "is encrypted")]
    public void An_unusable_certificate_is_rejected_with_advice(string variable, string? value, string advice)
    {
        var error = Assert.Throws<StartException>(() => TlsFiles.Read(name => name == variable ? value : Pem, hasKeyPassword: false));

        Assert.StartsWith(variable, error.Message);
        Assert.Contains(advice, error.Message);
    }

    [Theory]
    [InlineData("cache-2", null, null, "cache-2")]
    [InlineData("cache-sentinel-2", null, "shop.svc.cluster.local", "cache-sentinel-2.cache-sentinel.shop.svc.cluster.local")]
    [InlineData("cache-2", "NODE_SERVERS", null, "second")]
    [InlineData("cache-sentinel-1", "NODE_SENTINELS", null, "first")]
    public void A_host_name_depends_on_the_platform(string node, string? variable, string? domain, string expected) =>
        Assert.Equal(expected, new HostNames("cache", name => name == variable ? "first second" : null, domain).GetHost(node));
}
