using System.Buffers.Text;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace RedisLib;

/// <summary>
/// The encryption of the connections to a topology, and the trusted authorities. The certificate of a server must be valid, of an authority
/// that is trusted, and for the name that is connected to. Files are read at each connect, so that renewed certificates are taken without a
/// restart.
/// </summary>
public sealed record RedisTls
{
    /// <summary>
    /// The name that the certificates of the servers must have; null for the one that is connected to. Servers that are known by an address
    /// alone are checked for the name that all configured endpoints share, if they share one.
    /// </summary>
    public string? Host { get; init; }

    /// <summary>A PEM file with the certificates of the authorities that are trusted instead of the machine's; null for those.</summary>
    public string? AuthorityFile { get; init; }

    /// <summary>The content of such a file, as it is or in Base64. It counts where there is no <see cref="AuthorityFile"/>.</summary>
    public string? Authority { get; init; }

    /// <summary>
    /// A PEM file with the certificate of this client, and of intermediate authorities after it; null where the servers ask for none.
    /// </summary>
    public string? CertificateFile { get; init; }

    /// <summary>The PEM file with the key of <see cref="CertificateFile"/>; null when that file has the key too.</summary>
    public string? KeyFile { get; init; }

    /// <summary>Whether the authorities are asked if a certificate was revoked, which takes a connection to them.</summary>
    public bool ChecksRevocation { get; init; }

    /// <summary>
    /// Makes the options of each handshake from the server's host name, in place of the other properties; null to use those. It serves
    /// certificates that are in no file, and checks of the caller's own.
    /// </summary>
    public Func<string, SslClientAuthenticationOptions>? CreateOptions { get; init; }

    /// <summary>The policy that trusts the configured authorities alone, or null where the machine's are trusted.</summary>
    public X509ChainPolicy? CreateChainPolicy()
    {
        if (AuthorityFile is null && Authority is null)
        {
            return null;
        }

        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = ChecksRevocation ? X509RevocationMode.Online : X509RevocationMode.NoCheck,
        };
        policy.CustomTrustStore.AddRange(Authorities());
        return policy;
    }

    /// <summary>Returns the options for one server of a topology.</summary>
    internal RedisTls For(RedisEndpoint endpoint, IReadOnlyList<RedisEndpoint> configured)
    {
        var names = configured.Select(other => other.Host).Distinct(StringComparer.OrdinalIgnoreCase).ToList();
        return Host is null && IsAddress(endpoint.Host) && names is [var name] && !IsAddress(name) ? this with { Host = name } : this;
    }

    /// <summary>The certificates of <see cref="AuthorityFile"/> or <see cref="Authority"/>.</summary>
    internal X509Certificate2Collection Authorities()
    {
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPem(AuthorityFile is null ? Decode(Authority!) : File.ReadAllText(AuthorityFile));
        return authorities;
    }

    /// <summary>The certificate of <see cref="CertificateFile"/> with its key.</summary>
    internal X509Certificate2 Certificate()
    {
        var certificate = X509Certificate2.CreateFromPemFile(CertificateFile!, KeyFile);
        if (!OperatingSystem.IsWindows())
        {
            return certificate;
        }

        // Windows speaks TLS only with keys that went through its own store of keys.
        using (certificate)
        {
            return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null);
        }
    }

    /// <summary>Refuses files that cannot be used, before any call waits for a connection.</summary>
    /// <exception cref="RedisConfigurationException">One is missing or holds something else.</exception>
    internal void Validate()
    {
        Try("Redis:TlsAuthorityFile", AuthorityFile, () =>
        {
            var authorities = Authorities();
            RedisConfigurationException.ThrowUnless(
                authorities.Count > 0,
                "Redis:TlsAuthorityFile",
                $"'{AuthorityFile}' has no certificate in PEM form (-----BEGIN CERTIFICATE-----).");
        });
        Try("Redis:TlsAuthority", Authority is null ? null : "TlsAuthority", () => RedisConfigurationException.ThrowUnless(
            Authorities().Count > 0, "Redis:TlsAuthority", "it has no certificate: write the content of a PEM file, or that in Base64."));
        Try("Redis:TlsCertificateFile", CertificateFile, () => Certificate().Dispose());
    }

    private static void Try(string setting, string? file, Action read)
    {
        try
        {
            if (file is not null)
            {
                read();
            }
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new RedisConfigurationException(setting, $"'{file}' cannot be used: {exception.Message}");
        }
    }

    private static string Decode(string text) => Base64.IsValid(text) ? Encoding.UTF8.GetString(Convert.FromBase64String(text)) : text;

    private static bool IsAddress(string host) => System.Net.IPAddress.TryParse(host, out _);
}
