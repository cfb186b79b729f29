using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RedisLib.CertificateFiles;

namespace RedisLib;

/// <summary>
/// The encryption of the connections to a topology, and the trusted authorities. The certificate of a server must be valid, of an authority
/// that is trusted, and for the name that is connected to. Files are read at each connect, so that renewed certificates are taken without a
/// restart.
/// </summary>
public sealed record RedisTls
{
    private const string CertificateSetting = "Redis:TlsCertificateFile";

    /// <summary>
    /// The name that the certificates of the servers must have; null for the one that is connected to. Servers that are known by an address
    /// alone are checked for the name that all configured endpoints share, if they share one.
    /// </summary>
    public string? Host { get; init; }

    /// <summary>A PEM, DER or PKCS #7 file with the CA certificates to trust, or null to use the machine's trust store.</summary>
    public string? AuthorityFile { get; init; }

    /// <summary>The content of a CA file, as PEM or in Base64. It is used if <see cref="AuthorityFile"/> is null.</summary>
    public string? Authority { get; init; }

    /// <summary>
    /// A PEM, DER or PFX file with the client certificate and any intermediate certificates, or null if the servers don't require one.
    /// </summary>
    public string? CertificateFile { get; init; }

    /// <summary>A PEM, DER or PFX file with the client's private key, or null if <see cref="CertificateFile"/> contains the key.</summary>
    public string? KeyFile { get; init; }

    /// <summary>The password of an encrypted private key or a PFX file, or null if there is none.</summary>
    public string? KeyPassword { get; init; }

    /// <summary>Whether the authorities are asked if a certificate was revoked, which takes a connection to them.</summary>
    public bool ChecksRevocation { get; init; }

    /// <summary>
    /// Makes the options of each handshake from the server's host name, in place of the other properties; null to use those. It serves
    /// certificates that are in no file, and checks of the caller's own.
    /// </summary>
    public Func<string, SslClientAuthenticationOptions>? CreateOptions { get; init; }

    /// <summary>The policy that trusts the configured authorities alone, or null where the machine's are trusted.</summary>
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
        policy.CustomTrustStore.AddRange(Authorities());
        return policy;
    }

    /// <summary>Loads the client certificate with its key and chain, or returns null if <see cref="CertificateFile"/> is null.</summary>
    /// <exception cref="CryptographicException">A file is unusable, or <see cref="KeyPassword"/> is wrong.</exception>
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
            // Windows can't use a key that exists only in memory. Importing it from PKCS #12 puts it into the key store.
            using var inMemory = certificate;
            certificate = X509CertificateLoader.LoadPkcs12(inMemory.Export(X509ContentType.Pkcs12), password: null);
        }

        return SslStreamCertificateContext.Create(certificate, [.. certificates.Skip(1)], offline: true);
    }

    /// <summary>Returns the host and the paths of the files, never the password.</summary>
    public override string ToString() =>
        $"RedisTls {{ Host = {Host}, AuthorityFile = {AuthorityFile}, CertificateFile = {CertificateFile}, KeyFile = {KeyFile} }}";

    /// <summary>Returns the options for one server of a topology.</summary>
    internal RedisTls For(RedisEndpoint endpoint, IReadOnlyList<RedisEndpoint> configured)
    {
        var names = configured.Select(other => other.Host).Distinct(StringComparer.OrdinalIgnoreCase).ToList();
        return Host is null && IsAddress(endpoint.Host) && names is [var name] && !IsAddress(name) ? this with { Host = name } : this;
    }

    /// <summary>Rejects unusable files before any call waits for a connection.</summary>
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
            throw new RedisConfigurationException(exception.Setting, $"{exception.Problem.TrimEnd('.')}.");
        }
        catch (CryptographicException exception)
        {
            throw new RedisConfigurationException(CertificateSetting, $"{CertificateFile} cannot be used: {exception.Message}");
        }
    }

    private X509Certificate2[] Authorities()
    {
        var file = AuthorityFile is null
            ? TlsFile.FromValue("Redis:TlsAuthority", Authority!)
            : TlsFile.Read("Redis:TlsAuthorityFile", AuthorityFile);
        var trusted = CertificateReader.Read(file, skipsDamaged: true).FindAll(entry => entry.TrustsServers);
        return trusted.Count > 0
            ? [.. trusted.Select(entry => entry.Certificate)]
            : throw file.Problem("has only certificates whose trust settings exclude TLS servers");
    }

    private static bool IsAddress(string host) => System.Net.IPAddress.TryParse(host, out _);
}
