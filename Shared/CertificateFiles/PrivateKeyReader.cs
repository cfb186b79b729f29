using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace RedisTopologies.Shared.CertificateFiles;

/// <summary>Reads an RSA or ECDSA private key from a PEM, DER or PFX file, and pairs it with its certificate.</summary>
internal static class PrivateKeyReader
{
    private const string RsaOid = "1.2.840.113549.1.1.1";
    private const string EllipticCurveOid = "1.2.840.10045.2.1";

    /// <summary>
    /// Returns a copy of <paramref name="certificate"/> combined with the matching private key from <paramref name="keyFile"/>.
    /// </summary>
    /// <exception cref="TlsFileException">The file has no matching key, or the password is incorrect.</exception>
    public static X509Certificate2 Attach(X509Certificate2 certificate, TlsFile certificateFile, TlsFile keyFile, KeyPassword password)
    {
        var isRsa = certificate.GetKeyAlgorithm() switch
        {
            RsaOid => true,
            EllipticCurveOid => false,
            var oid => throw certificateFile.CreateException($"uses an unsupported key type ({new Oid(oid).FriendlyName ?? oid}). "
                + "Use RSA or ECDSA"),
        };
        var blocks = keyFile.Blocks.FindAll(
            block => block.Label == PemBlock.Pkcs12 || block.Label.EndsWith(PemBlock.PrivateKey, StringComparison.Ordinal));
        var hasKey = false;

        // Also try the other key type. Such a key can't match, but it lets the error report a mismatch instead of a bad password or format.
        foreach (var asRsa in (bool[])[isRsa, !isRsa])
        {
            foreach (var block in blocks)
            {
                using var key = block.Label == PemBlock.Pkcs12 ? FromPfx(keyFile, block, password, asRsa) : Import(block, password, asRsa);
                hasKey |= key is not null;
                if (key is not null && Pair(certificate, key) is { } paired)
                {
                    return paired;
                }
            }
        }

        throw keyFile.CreateException(hasKey ? $"does not match the first certificate in {certificateFile.Path}" : blocks switch
        {
            [{ Data: null }, ..] => "contains a corrupt private key",
            [var first, ..] when KeyEncryption.IsEncrypted(first) => KeyEncryption.GetUnsupportedAlgorithm(first) is { } algorithm
                ? $"is encrypted with {algorithm}, which is not supported. Convert it with 'openssl pkcs8 -topk8'"
                : $"is encrypted, and {password.Setting} is missing or wrong",
            [{ Label: PemBlock.Pkcs12 }] or [] or [{ Label: "OPENSSH PRIVATE KEY" }] =>
                $"must contain an RSA or ECDSA private key in PEM, DER or PFX format{keyFile.Contents}",
            _ => "contains a key that is not RSA or ECDSA, or that uses compressed points. "
                + "Convert an EC key with 'openssl ec -conv_form uncompressed'",
        });
    }

    private static AsymmetricAlgorithm? FromPfx(TlsFile file, PemBlock block, KeyPassword password, bool asRsa) =>
        CertificateReader.ReadPfx(file, block, password).Find(certificate => certificate.HasPrivateKey) is not { } owner ? null
        : asRsa ? owner.GetRSAPrivateKey()
        : owner.GetECDsaPrivateKey();

    /// <summary>
    /// Imports a private key from a PEM block. Returns null if the block doesn't contain a key of the requested type or can't be decrypted.
    /// </summary>
    private static AsymmetricAlgorithm? Import(PemBlock block, KeyPassword password, bool asRsa)
    {
        AsymmetricAlgorithm key = asRsa ? RSA.Create() : ECDsa.Create();
        try
        {
            var data = block.Cipher.Length > 0 ? KeyEncryption.DecryptTraditional(block, password.Value) : block.Data ?? [];

            // Detect the format from the content, because some tools write the wrong PEM label and OpenSSL accepts such files.
            var label = PemBlock.DetectLabel(data) ?? block.Label;
            if (label == PemBlock.EncryptedKey)
            {
                key.ImportEncryptedPkcs8PrivateKey(password.Value, data, out _);
            }
            else
            {
                key.ImportFromPem(PemEncoding.Write(label, data));
            }

            return key;
        }
        catch (Exception error) when (error is ArgumentException or CryptographicException or FormatException)
        {
            key.Dispose();
            return null;
        }
    }

    private static X509Certificate2? Pair(X509Certificate2 certificate, AsymmetricAlgorithm key)
    {
        try
        {
            return key is RSA rsa ? certificate.CopyWithPrivateKey(rsa) : certificate.CopyWithPrivateKey((ECDsa)key);
        }
        catch (Exception error) when (error is ArgumentException or CryptographicException)
        {
            return null;
        }
    }
}
