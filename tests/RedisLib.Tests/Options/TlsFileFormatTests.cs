using System.Text;
using Microsoft.Extensions.Configuration;
using TestServers;

namespace RedisLib.Tests.Options;

/// <summary>
/// Tests reading the certificate and key formats that OpenSSL produces. Each shell command writes a file named <c>out</c>.
/// </summary>
public sealed class TlsFileFormatTests : IDisposable
{
    private const string Password = "pä55 word";
    private const string Encrypt = $"-passout 'pass:{Password}'";
    private const string Pfx = "openssl pkcs12 -export -in server.pem -inkey server.key -certfile authority.pem -out out";

    private readonly Certificates _certificates = new();

    private string Folder => Path.GetDirectoryName(_certificates.ServerFile)!;

    public void Dispose() => _certificates.Dispose();

    [Theory]
    [InlineData("openssl x509 -in authority.pem -outform der -out out")]
    [InlineData("openssl x509 -in authority.pem -trustout -out out")]
    [InlineData("openssl x509 -in authority.pem -addtrust serverAuth -addreject emailProtection -setalias ca -out out")]
    [InlineData("openssl x509 -in authority.pem -text -out out")]
    [InlineData("sed 's/CERTIFICATE/X509 &/' authority.pem >out")]
    [InlineData("openssl crl2pkcs7 -nocrl -certfile authority.pem -out out")]
    [InlineData("openssl crl2pkcs7 -nocrl -certfile authority.pem -outform der -out out")]
    [InlineData("openssl pkcs12 -export -nokeys -in authority.pem -passout pass: -out out")]
    [InlineData("base64 authority.pem >out")]
    [InlineData("(sed 's/^/# /' server.pem; echo; cat authority.pem) >out")]
    [InlineData("(sed '1s/^/#/' server.pem; echo; cat authority.pem) >out")]
    [InlineData("(cat authority.pem; head -c 100 server.pem) >out")]
    [InlineData("(openssl x509 -in server.pem -addreject serverAuth; cat authority.pem) >out")]
    public async Task A_ca_is_read_from_a_file_and_from_its_content(string command)
    {
        await ShellAsync(command);
        var content = await File.ReadAllBytesAsync(Path.Combine(Folder, "out"));
        var text = Ascii.IsValid(content) ? Encoding.ASCII.GetString(content) : Convert.ToBase64String(content);

        Assert.All(
            [Read(authority: "out"), new RedisTls { Authority = text }],
            tls => Assert.Equal("CN=Test authority", Assert.Single(tls.CreateChainPolicy()!.CustomTrustStore).Subject));
    }

    [Theory]
    [InlineData($"{Pfx} {Encrypt}", "out", null)]
    [InlineData($"{Pfx} {Encrypt}", "out", "out")]
    [InlineData($"{Pfx} {Encrypt}", "server.pem", "out")]
    [InlineData($"{Pfx} {Encrypt} -legacy", "out", null)]
    [InlineData($"{Pfx} {Encrypt} && base64 -w0 out >text", "text", null)]
    [InlineData($"{Pfx} -passout pass: && openssl pkcs12 -in out -passin pass: {Encrypt} -out all", "all", null)]
    [InlineData($"openssl pkcs8 -topk8 -in server.key {Encrypt} -out out", "server.pem", "out")]
    [InlineData($"openssl pkcs8 -topk8 -in server.key {Encrypt} -outform der -out out", "server.pem", "out")]
    [InlineData($"openssl pkcs8 -topk8 -in server.key {Encrypt} -v1 PBE-SHA1-3DES -out out", "server.pem", "out")]
    [InlineData($"openssl ec -in server.key -aes256 {Encrypt} -out out", "server.pem", "out")]
    [InlineData($"openssl rsa -in rsa.key -traditional -des3 {Encrypt} -out out", "rsa.pem", "out")]
    [InlineData("openssl rsa -in rsa.key -traditional -outform der -out out", "rsa.pem", "out")]
    [InlineData("openssl ec -in server.key -outform der -out out", "server.pem", "out")]
    [InlineData("openssl ec -in server.key -no_public -out out", "server.pem", "out")]
    [InlineData("(openssl ecparam -name prime256v1; openssl ec -in server.key) >out", "server.pem", "out")]
    [InlineData("(openssl pkey -in server.key -pubout; cat server.key rsa.key) >out", "server.pem", "out")]
    [InlineData("sed 's/PRIVATE/RSA &/' rsa.key >out", "rsa.pem", "out")]
    [InlineData("openssl x509 -in server.pem -outform der -out out", "out", "server.key")]
    [InlineData("openssl x509 -in server.pem -trustout -out out", "out", "server.key")]
    [InlineData("openssl crl2pkcs7 -nocrl -certfile authority.pem -certfile server.pem -out out", "out", "server.key")]
    public async Task A_client_certificate_is_read_with_its_key(string command, string certificate, string? key)
    {
        await ShellAsync(command);

        var tls = Read(certificate, key, Password + "\r\n");

        var loaded = tls.CreateCertificateContext()!.TargetCertificate;
        Assert.Equal((certificate == "rsa.pem" ? "CN=localhost" : "CN=server", true), (loaded.Subject, loaded.HasPrivateKey));
        Assert.DoesNotContain(Password, tls.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"{Pfx} {Encrypt}", "out", null, "TlsCertificateFile", "encrypted PFX file, and Redis:TlsKeyPassword is missing or wrong")]
    [InlineData($"openssl pkcs8 -topk8 -in server.key {Encrypt} -out out", "server.pem", "out", "TlsKeyFile", "Redis:TlsKeyPassword")]
    [InlineData("openssl pkcs8 -topk8 -in server.key -scrypt -passout pass:pass -out out", "server.pem", "out", "TlsKeyFile", "scrypt")]
    [InlineData("openssl ec -in server.key -camellia128 -passout pass:pass -out out", "server.pem", "out", "TlsKeyFile", "CAMELLIA-128")]
    [InlineData("openssl pkcs8 -topk8 -in rsa.key -passout pass:pass -out out", "server.pem", "out", "TlsKeyFile", "does not match")]
    [InlineData("head -c 100 server.key >out", "server.pem", "out", "TlsKeyFile", "corrupt private key")]
    [InlineData("openssl pkey -in server.key -pubout -out out", "server.pem", "out", "TlsKeyFile", "it contains: PUBLIC KEY")]
    [InlineData("openssl ec -in server.key -conv_form compressed -out out", "server.pem", "out", "TlsKeyFile", "compressed points")]
    [InlineData("ln -s gone out", "server.pem", "out", "TlsKeyFile", "it links to gone")]
    [InlineData("mkdir out", "out", null, "TlsCertificateFile", "it is a directory")]
    [InlineData("openssl req -new -key server.key -subj /CN=a -out out", "out", null, "TlsCertificateFile", "CERTIFICATE REQUEST")]
    [InlineData("openssl req -x509 -newkey ed25519 -nodes -subj /CN=a -keyout k -out out", "out", "k", "TlsCertificateFile", "key type")]
    public async Task An_unusable_file_is_reported_with_its_setting_and_the_cause(
        string command, string certificate, string? key, string setting, string cause)
    {
        await ShellAsync(command);

        var error = Assert.Throws<RedisConfigurationException>(() => Read(certificate, key, password: "pass"));

        Assert.Equal($"Redis:{setting}", error.Setting);
        Assert.Contains(cause, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("-addreject serverAuth")]
    [InlineData("-addreject anyExtendedKeyUsage")]
    [InlineData("-addtrust emailProtection")]
    public async Task A_ca_whose_trust_settings_exclude_servers_is_not_trusted(string option)
    {
        await ShellAsync($"openssl x509 -in authority.pem {option} -out out");

        var error = Assert.Throws<RedisConfigurationException>(() => Read(authority: "out"));

        Assert.Contains("not trusted for TLS server authentication", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_pfx_file_without_a_password_needs_no_setting()
    {
        await ShellAsync($"{Pfx} -passout pass:");

        Assert.True(Read("out").CreateCertificateContext()!.TargetCertificate.HasPrivateKey);
    }

    [Fact]
    public void A_key_in_place_of_a_path_does_not_appear_in_the_error()
    {
        var key = File.ReadAllText(_certificates.ServerKeyFile);

        Assert.All((string[])[key, Convert.ToBase64String(Encoding.ASCII.GetBytes(key))], value => Assert.EndsWith(
            "Redis:TlsKeyFile: must be a file path, not the file's contents.",
            Assert.Throws<RedisConfigurationException>(
                new RedisTls { CertificateFile = _certificates.ServerFile, KeyFile = value }.Validate).Message,
            StringComparison.Ordinal));
    }

    private Task<string> ShellAsync(string command)
    {
        if (command.Contains("rsa.", StringComparison.Ordinal))
        {
            _certificates.SelfSigned("rsa");
        }

        return Tool.RunAsync("sh", ["-c", command], Folder);
    }

    private RedisTls Read(string? certificate = null, string? key = null, string? password = null, string? authority = null)
    {
        using var settings = new ConfigurationManager
        {
            ["ConnectionStrings:raft"] = "localhost:1,ssl=true",
            ["Redis:TlsAuthorityFile"] = GetPath(authority),
            ["Redis:TlsCertificateFile"] = GetPath(certificate),
            ["Redis:TlsKeyFile"] = GetPath(key),
            ["Redis:TlsKeyPassword"] = password,
        };
        return RedisSettings.Read(settings, "raft").Tls!;

        string? GetPath(string? name) => name is null ? null : Path.Combine(Folder, name);
    }
}
