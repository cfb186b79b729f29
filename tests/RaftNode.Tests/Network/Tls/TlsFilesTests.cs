using System.Security.Cryptography.X509Certificates;
using System.Text;
using RaftNode.Network;
using RaftNode.Network.Tls;
using RaftNode.Network.Tls.Files;
using TestServers;

namespace RaftNode.Tests.Network.Tls;

public sealed class TlsFilesTests : IDisposable
{
    private readonly Certificates _certificates = new();

    private string Folder => Path.GetDirectoryName(_certificates.ServerFile)!;

    public void Dispose() => _certificates.Dispose();

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void Concatenated_files_from_windows_are_read(string encoding)
    {
        string[] parts = [_certificates.ServerFile, _certificates.AuthorityFile, _certificates.ServerKeyFile];
        var text = "Bag Attributes\n" + string.Join('\ufeff', parts.Select(File.ReadAllText));
        File.WriteAllText(Path.Combine(Folder, "all"), text.ReplaceLineEndings("\r\n"), Encoding.GetEncoding(encoding));

        Assert.Equal("CN=Test authority", Assert.Single(Load("all", "all").Server.Chain).Subject);
    }

    [Theory]
    [InlineData("pkcs8 -topk8")]
    [InlineData("ec -aes128")]
    [InlineData("ec -aes256")]
    [InlineData("ec -des3")]
    public async Task An_encrypted_key_needs_its_password(string command)
    {
        await Tool.RunAsync("openssl", [.. command.Split(' '), "-in", "server.key", "-out", "locked", "-passout", "pass:pä55"], Folder);

        Assert.True(Load("server.pem", "locked", "pä55").Server.Certificate.HasPrivateKey);
        Assert.EndsWith("tls-key-file-pass is missing or wrong", Assert.Throws<TlsException>(() => Load("server.pem", "locked")).Message);
    }

    [Theory]
    [InlineData("", "server.key", "No tls-cert-file configured!")]
    [InlineData("absent", "server.key", "absent cannot be read")]
    [InlineData("server.key", "server.key", "does not contain a certificate in PEM, DER or PFX format")]
    [InlineData("server.pem", "server.pem", "must contain an RSA or ECDSA private key")]
    [InlineData("server.pem", "old.key", "does not match")]
    [InlineData("old.pem", "old.key", "old.pem expired at")]
    [InlineData("cut", "server.key", "contains a corrupt certificate")]
    [InlineData("server.pem", "-----BEGIN PRIVATE KEY", "tls-key-file must be a file path")]
    public void An_unusable_file_is_reported_with_the_cause(string certificate, string key, string cause)
    {
        _certificates.Issue("old", "localhost", hasExpired: true);
        var whole = File.ReadAllText(_certificates.ServerFile);
        File.WriteAllText(Path.Combine(Folder, "cut"), whole + whole[..100]);

        Assert.Contains(cause, Assert.Throws<TlsException>(() => Load(certificate, key)).Message);
    }

    [Fact]
    public void Only_files_with_hashed_names_are_loaded_from_a_CA_directory()
    {
        var settings = new TlsSettings { Server = new("tls", "server.pem", "server.key"), CaCertDirectory = "." };
        Assert.Contains("openssl rehash", Assert.Throws<TlsException>(() => Load(settings)).Message);

        File.CreateSymbolicLink(Path.Combine(Folder, "0123abcd.0"), _certificates.AuthorityFile);

        Assert.Equal("CN=Test authority", Assert.Single(Load(settings).CaCertificates).Subject);
    }

    [Theory]
    [InlineData("ln -s gone 0123abcd.0", "it links to gone")]
    [InlineData("ln -s 0123abcd.0 0123abcd.0", "cannot be read")]
    [InlineData("touch 0123abcd.0", "does not contain a certificate")]
    [InlineData("head -c 100 ../server.pem >0123abcd.0", "contains a corrupt certificate")]
    [InlineData("rmdir ../broken", "broken cannot be read")]
    public async Task An_unusable_entry_of_a_ca_directory_is_an_error_only_if_no_ca_is_left(string command, string cause)
    {
        await Tool.RunAsync("sh", ["-c", $"mkdir broken intact && cp authority.pem intact/0123abcd.0 && cd broken && {command}"], Folder);
        var settings = new TlsSettings { Server = new("tls", "server.pem", "server.key"), CaCertDirectory = "broken" };

        Assert.Contains(cause, Assert.Throws<TlsException>(() => Load(settings)).Message);
        Assert.All(
            [Load(settings with { CaCertFile = "authority.pem" }), Load(settings with { CaCertDirectory = "broken:intact" })],
            loaded =>
            {
                Assert.Single(loaded.CaCertificates);
                Assert.Contains(cause, Assert.Single(loaded.Skipped));
            });
    }

    [Fact]
    public void A_certificate_has_a_common_name_and_uris()
    {
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(_certificates.Issue("alice", "spiffe://shop/cart").File);

        var names = CertificateNames.FromCertificate(certificate);

        Assert.Equal(("alice", "spiffe://shop/cart"), (names.CommonName, Assert.Single(names.Uris)));
    }

    private TlsCredentials Load(string certificate, string key, string password = "") =>
        Load(new TlsSettings { Server = new("tls", certificate, key, password) });

    private TlsCredentials Load(TlsSettings settings) =>
        new TlsConfiguration(new TlsFiles(settings, Folder), TimeProvider.System.GetUtcNow()).Credentials;
}
