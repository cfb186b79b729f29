using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RedisTopologies.Shared.CertificateFiles;

namespace RaftNode.Network.Tls.Files;

/// <summary>Represents a certificate with its private key, its certificate chain, and the file that it was loaded from.</summary>
internal sealed record TlsIdentity(X509Certificate2 Certificate, X509Certificate2Collection Chain, TlsFile File)
{
    /// <summary>Parses a certificate and its private key, and checks that the certificate is currently valid.</summary>
    /// <exception cref="TlsFileException">The certificate or key is invalid.</exception>
    public static TlsIdentity Parse((TlsFile Certificate, TlsFile Key) files, string password, DateTimeOffset now)
    {
        var keyPassword = new KeyPassword($"{files.Key.Setting}-pass", password);
        var certificates = CertificateReader.Read(files.Certificate, keyPassword).ConvertAll(entry => entry.Certificate);
        using var first = certificates[0];
        var (from, until) = (first.NotBefore.ToUniversalTime(), first.NotAfter.ToUniversalTime());
        if (now.UtcDateTime < from || now.UtcDateTime > until)
        {
            throw files.Certificate.CreateException(now.UtcDateTime < from ? $"is not valid before {from:u}" : $"expired at {until:u}");
        }

        return new(PrivateKeyReader.Attach(first, files.Certificate, files.Key, keyPassword), [.. certificates.Skip(1)], files.Certificate);
    }

    /// <summary>Exports the private key in PKCS #8 format.</summary>
    public byte[] ExportKey()
    {
        using var key = (AsymmetricAlgorithm?)Certificate.GetRSAPrivateKey() ?? Certificate.GetECDsaPrivateKey()!;
        return key.ExportPkcs8PrivateKey();
    }
}
