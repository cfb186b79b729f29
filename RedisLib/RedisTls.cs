using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RedisTopologies.Shared.CertificateFiles;

namespace RedisLib;

/// <summary>Provides TLS options for connections to a topology.</summary>
/// <remarks>
/// A server certificate must be valid, be issued by a trusted certificate authority (CA), and match the host name. Certificate files are
/// read on every connection attempt, so renewed certificates take effect without a restart.
/// </remarks>
public sealed record RedisTls
{
    private const string CertificateSetting = "Redis:TlsCertificateFile";

    /// <summary>Gets the host name that server certificates must match, or <see langword="null"/> to use each server's host name.</summary>
    /// <remarks>
    /// If this property is <see langword="null"/> and all configured endpoints have the same host name, servers known only by IP address
    /// are validated against that name.
    /// </remarks>
    public string? Host { get; init; }

    /// <summary>
    /// Gets the path of a PEM, DER, or PKCS #7 file with the CA certificates to trust, or <see langword="null"/> to use the system trust
    /// store.
    /// </summary>
    public string? AuthorityFile { get; init; }

    /// <summary>Gets the CA certificates to trust, as PEM or Base64 text. Ignored if <see cref="AuthorityFile"/> is set.</summary>
    public string? Authority { get; init; }

    /// <summary>
    /// Gets the path of a PEM, DER, or PFX file with the client certificate and any intermediate certificates, or <see langword="null"/> if
    /// the servers don't require a client certificate.
    /// </summary>
    public string? CertificateFile { get; init; }

    /// <summary>
    /// Gets the path of a PEM, DER, or PFX file with the client's private key, or <see langword="null"/> if <see cref="CertificateFile"/>
    /// contains the key.
    /// </summary>
    public string? KeyFile { get; init; }

    /// <summary>Gets the password for an encrypted private key or PFX file, or <see langword="null"/> if no password is needed.</summary>
    public string? KeyPassword { get; init; }

    /// <summary>Gets a value indicating whether to check for certificate revocation. The check requires network access to the CA.</summary>
    public bool ChecksRevocation { get; init; }

    /// <summary>
    /// Gets an optional callback that creates the TLS handshake options for a server's host name. Use it for in-memory certificates or
    /// custom certificate validation. If set, it overrides all other properties except <see cref="Host"/>.
    /// </summary>
    public Func<string, SslClientAuthenticationOptions>? CreateOptions { get; init; }

    /// <summary>Creates a chain policy that trusts only the configured CAs.</summary>
    /// <returns>The policy, or <see langword="null"/> if the system trust store is used.</returns>
    /// <exception cref="CryptographicException">The CA certificates can't be read.</exception>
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
        policy.CustomTrustStore.AddRange(LoadCaCertificates());
        return policy;
    }

    /// <summary>Loads the client certificate with its private key and chain.</summary>
    /// <returns>The certificate context, or <see langword="null"/> if <see cref="CertificateFile"/> is not set.</returns>
    /// <exception cref="CryptographicException">A file is invalid or can't be read, or <see cref="KeyPassword"/> is incorrect.</exception>
    public SslStreamCertificateContext? CreateCertificateContext()
    {
        if (CertificateFile is null)
        {
            return null;
        }

        var password = new KeyPassword("Redis:TlsKeyPassword", KeyPassword ?? "");
        var file = TlsFile.Read(CertificateSetting, CertificateFile);
        var certificates = CertificateReader.Read(file, password).ConvertAll(entry => entry.Certificate);
        using var leaf = certificates[0];
        var certificate = PrivateKeyReader.Attach(leaf, file, KeyFile is null ? file : TlsFile.Read("Redis:TlsKeyFile", KeyFile), password);
        if (OperatingSystem.IsWindows())
        {
            // Windows can't use an ephemeral key for TLS. Re-importing the certificate as PKCS #12 adds the key to the key store.
            using var inMemory = certificate;
            certificate = X509CertificateLoader.LoadPkcs12(inMemory.Export(X509ContentType.Pkcs12), password: null);
        }

        return SslStreamCertificateContext.Create(certificate, [.. certificates.Skip(1)], offline: true);
    }

    /// <summary>Returns the host name and file paths. The password is not included.</summary>
    public override string ToString() =>
        $"RedisTls {{ Host = {Host}, AuthorityFile = {AuthorityFile}, CertificateFile = {CertificateFile}, KeyFile = {KeyFile} }}";

    /// <summary>
    /// Returns the TLS options for a specific server, using the configured host name if the server is known only by IP address.
    /// </summary>
    internal RedisTls For(RedisEndpoint endpoint, IReadOnlyList<RedisEndpoint> configured)
    {
        var names = configured.Select(other => other.Host).Distinct(StringComparer.OrdinalIgnoreCase).ToList();
        return Host is null && IsAddress(endpoint.Host) && names is [var name] && !IsAddress(name) ? this with { Host = name } : this;
    }

    /// <summary>Loads the certificates so that configuration errors are reported before the first connection attempt.</summary>
    /// <exception cref="RedisConfigurationException">A file is missing or invalid.</exception>
    internal void Validate()
    {
        try
        {
            _ = CreateChainPolicy();
            CreateCertificateContext()?.TargetCertificate.Dispose();
        }
        catch (TlsFileException exception)
        {
            throw new RedisConfigurationException(exception.Setting, $"{exception.Reason.TrimEnd('.')}.");
        }
        catch (CryptographicException exception)
        {
            throw new RedisConfigurationException(CertificateSetting, $"{CertificateFile} cannot be used: {exception.Message}");
        }
    }

    private X509Certificate2[] LoadCaCertificates()
    {
        var file = AuthorityFile is null
            ? TlsFile.FromValue("Redis:TlsAuthority", Authority!)
            : TlsFile.Read("Redis:TlsAuthorityFile", AuthorityFile);
        var trusted = CertificateReader.Read(file, skipsDamaged: true).FindAll(entry => entry.TrustsServers);
        return trusted.Count > 0
            ? [.. trusted.Select(entry => entry.Certificate)]
            : throw file.CreateException("contains only certificates that are not trusted for TLS server authentication");
    }

    private static bool IsAddress(string host) => System.Net.IPAddress.TryParse(host, out _);
}
