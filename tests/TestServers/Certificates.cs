using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RedisLib;

namespace TestServers;

/// <summary>A private authority with certificates of servers and clients, as PEM files in a directory of its own.</summary>
public sealed class Certificates : IDisposable
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    private static readonly TimeSpan Validity = TimeSpan.FromDays(1);

    private readonly TemporaryDirectory _directory = new();
    private readonly X509Certificate2 _authority;

    /// <summary>Makes the authority, and a certificate for servers on the loopback address.</summary>
    public Certificates()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Test authority", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: false, 0, critical: true));

        // All test authorities have one name, so a file with two of them needs the identifiers of their keys.
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        _authority = request.CreateSelfSigned(Now - Validity - Validity, Now + Validity);
        File.WriteAllText(AuthorityFile, _authority.ExportCertificatePem());
        (ServerFile, ServerKeyFile) = Issue("server", IPAddress.Loopback.ToString());
    }

    /// <summary>The certificate of the authority.</summary>
    public string AuthorityFile => Path.Combine(_directory.Path, "authority.pem");

    /// <summary>The certificate of servers on 127.0.0.1.</summary>
    public string ServerFile { get; }

    /// <summary>Its key.</summary>
    public string ServerKeyFile { get; }

    /// <summary>The options with which a client believes the servers.</summary>
    public RedisTls Tls => new() { AuthorityFile = AuthorityFile };

    /// <summary>The arguments that give a server its certificate and the authority.</summary>
    public IReadOnlyList<string> Settings =>
        ["--tls-cert-file", ServerFile, "--tls-key-file", ServerKeyFile, "--tls-ca-cert-file", AuthorityFile];

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    /// <summary>Makes a certificate.</summary>
    /// <param name="name">Its common name, and the name of its files.</param>
    /// <param name="host">The name, address or URI that it is for.</param>
    /// <param name="hasExpired">Whether it was valid until yesterday.</param>
    public (string File, string KeyFile) Issue(string name, string host, bool hasExpired = false)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        if (IPAddress.TryParse(host, out var address))
        {
            names.AddIpAddress(address);
        }
        else if (host.Contains("://", StringComparison.Ordinal))
        {
            names.AddUri(new Uri(host));
        }
        else
        {
            names.AddDnsName(host);
        }

        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
            _authority, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        var end = hasExpired ? Now - Validity : Now + (Validity / 2);
        using var certificate = request.Create(_authority, end - (Validity / 2), end, RandomNumberGenerator.GetBytes(8));
        return Write(name, certificate, key);
    }

    /// <summary>Makes a certificate like ASP.NET's for developers: RSA, self-signed, for localhost, and for servers only.</summary>
    public (string File, string KeyFile) SelfSigned(string name)
    {
        using var key = RSA.Create(2048);
        var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("localhost");
        var extensions = request.CertificateExtensions;
        extensions.Add(names.Build());
        extensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        extensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyEncipherment, critical: true));
        extensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ServerAuthentication)], critical: true));
        using var certificate = request.CreateSelfSigned(Now - Validity, Now + Validity);
        return Write(name, certificate, key);
    }

    private (string File, string KeyFile) Write(string name, X509Certificate2 certificate, AsymmetricAlgorithm key)
    {
        var (file, keyFile) = (Path.Combine(_directory.Path, $"{name}.pem"), Path.Combine(_directory.Path, $"{name}.key"));
        File.WriteAllText(file, certificate.ExportCertificatePem());
        File.WriteAllText(keyFile, key.ExportPkcs8PrivateKeyPem());
        return (file, keyFile);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _authority.Dispose();
        _directory.Dispose();
    }
}
