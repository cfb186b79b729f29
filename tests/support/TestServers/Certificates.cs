using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RedisLib;

namespace TestServers;

/// <summary>A private test CA that issues server and client certificates as PEM files in a temporary directory.</summary>
public sealed class Certificates : IDisposable
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    private static readonly TimeSpan Validity = TimeSpan.FromDays(1);

    private readonly TemporaryDirectory _directory = new();
    private readonly X509Certificate2 _ca;

    /// <summary>Creates the CA and a server certificate for the loopback address.</summary>
    public Certificates()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Test authority", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: false, 0, critical: true));

        // All test CAs have the same subject name, so a bundle that contains two of them needs key identifiers to distinguish them.
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        _ca = request.CreateSelfSigned(Now - Validity - Validity, Now + Validity);
        File.WriteAllText(AuthorityFile, _ca.ExportCertificatePem());
        (ServerFile, ServerKeyFile) = Issue("server", IPAddress.Loopback.ToString());
    }

    /// <summary>Gets the path of the CA certificate.</summary>
    public string AuthorityFile => Path.Combine(_directory.Path, "authority.pem");

    /// <summary>Gets the path of the server certificate for 127.0.0.1.</summary>
    public string ServerFile { get; }

    /// <summary>Gets the path of the server certificate's private key.</summary>
    public string ServerKeyFile { get; }

    /// <summary>Gets the client TLS options that trust this CA.</summary>
    public RedisTls Tls => new() { AuthorityFile = AuthorityFile };

    /// <summary>Gets the command-line arguments that configure a server with the server certificate and the CA.</summary>
    public IReadOnlyList<string> Settings =>
        ["--tls-cert-file", ServerFile, "--tls-key-file", ServerKeyFile, "--tls-ca-cert-file", AuthorityFile];

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    /// <summary>Issues a certificate signed by this CA.</summary>
    /// <param name="name">The common name, which is also used for the file names.</param>
    /// <param name="host">The DNS name, IP address or URI to use as the subject alternative name.</param>
    /// <param name="hasExpired">Whether to issue a certificate that expired a day ago.</param>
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
            _ca, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        var end = hasExpired ? Now - Validity : Now + (Validity / 2);
        using var certificate = request.Create(_ca, end - (Validity / 2), end, RandomNumberGenerator.GetBytes(8));
        return Write(name, certificate, key);
    }

    /// <summary>Creates a self-signed RSA server certificate for localhost, similar to the ASP.NET Core development certificate.</summary>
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
        _ca.Dispose();
        _directory.Dispose();
    }
}
