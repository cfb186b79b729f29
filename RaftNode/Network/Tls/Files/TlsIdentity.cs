using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace RaftNode.Network.Tls.Files;

/// <summary>A certificate with its private key, the certificates that follow it in its file, and that file.</summary>
internal sealed record TlsIdentity(X509Certificate2 Certificate, X509Certificate2Collection Chain, PemFile File)
{
    private const string RsaOid = "1.2.840.113549.1.1.1";
    private const string EllipticCurveOid = "1.2.840.10045.2.1";

    /// <summary>Parses a certificate that is valid now, and its key.</summary>
    /// <exception cref="TlsException">The two are unusable.</exception>
    public static TlsIdentity Parse((PemFile Certificate, PemFile Key) files, string password, DateTimeOffset now)
    {
        var chain = files.Certificate.Certificates();
        using var first = chain[0];
        chain.RemoveAt(0);
        var (from, until) = (first.NotBefore.ToUniversalTime(), first.NotAfter.ToUniversalTime());
        if (now.UtcDateTime < from || now.UtcDateTime > until)
        {
            throw files.Certificate.Problem(now.UtcDateTime < from ? $"is not valid before {from:u}" : $"has expired at {until:u}");
        }

        using AsymmetricAlgorithm key = first.GetKeyAlgorithm() switch
        {
            RsaOid => RSA.Create(),
            EllipticCurveOid => ECDsa.Create(),
            _ => throw files.Certificate.Problem("is for a kind of key that is not supported: use RSA or ECDSA"),
        };
        PrivateKeyFile.Import(key, files.Key, password);
        try
        {
            return new(key is RSA rsa ? first.CopyWithPrivateKey(rsa) : first.CopyWithPrivateKey((ECDsa)key), chain, files.Certificate);
        }
        catch (Exception problem) when (problem is ArgumentException or CryptographicException)
        {
            throw files.Key.Problem($"does not match the first certificate in {files.Certificate.Path}");
        }
    }

    /// <summary>Returns the key as PKCS #8.</summary>
    public byte[] ExportKey()
    {
        using var key = (AsymmetricAlgorithm?)Certificate.GetRSAPrivateKey() ?? Certificate.GetECDsaPrivateKey()!;
        return key.ExportPkcs8PrivateKey();
    }
}
