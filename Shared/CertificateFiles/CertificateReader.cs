using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace RedisTopologies.Shared.CertificateFiles;

/// <summary>Reads certificates from PEM, DER, PKCS #7, and PFX files.</summary>
internal static class CertificateReader
{
    /// <summary>The <c>HResult</c> that .NET uses on all platforms for an incorrect PFX password (ERROR_INVALID_PASSWORD).</summary>
    private const int InvalidPassword = unchecked((int)0x80070056);

    private static readonly Asn1Tag FirstField = new(TagClass.ContextSpecific, 0, isConstructed: true);

    /// <summary>
    /// Returns the certificates in a file. PEM certificates are returned in file order, and for other formats the leaf certificate comes
    /// first.
    /// </summary>
    /// <param name="file">The file to read.</param>
    /// <param name="password">The password for a PFX file, or null if the setting doesn't take a password.</param>
    /// <param name="skipsDamaged">Whether to ignore corrupt PEM blocks if the file also contains a valid certificate.</param>
    /// <exception cref="TlsFileException">The file contains no certificates or is corrupt, or the password is incorrect.</exception>
    public static List<CertificateEntry> Read(TlsFile file, KeyPassword? password = null, bool skipsDamaged = false)
    {
        var entries = new List<CertificateEntry>();
        var isDamaged = false;
        foreach (var block in file.Blocks)
        {
            try
            {
                entries.AddRange(block.Label switch
                {
                    PemBlock.Certificate or "X509 CERTIFICATE" or "TRUSTED CERTIFICATE" => [CertificateEntry.Parse(block.Data ?? [])],
                    PemBlock.Pkcs7 or "PKCS #7 SIGNED DATA" => LeafFirst(ReadPkcs7(block.Data ?? [])),
                    PemBlock.Pkcs12 => LeafFirst(ReadPfx(file, block, password)),
                    _ => [],
                });
            }
            catch (Exception error) when (error is AsnContentException or (CryptographicException and not TlsFileException))
            {
                isDamaged = true;
            }
        }

        return isDamaged && (!skipsDamaged || entries.Count == 0) ? throw file.CreateException("contains a corrupt certificate")
            : entries.Count == 0 ? throw file.CreateException($"does not contain a certificate in PEM, DER or PFX format{file.Contents}")
            : entries;
    }

    /// <summary>Decrypts a PFX file and returns its certificates, one of which usually has a private key.</summary>
    /// <exception cref="TlsFileException">The password is incorrect, or the file can't be loaded.</exception>
    public static List<X509Certificate2> ReadPfx(TlsFile file, PemBlock block, KeyPassword? password)
    {
        // macOS doesn't support ephemeral (in-memory) keys.
        var storage = X509KeyStorageFlags.Exportable
            | (OperatingSystem.IsMacOS() ? X509KeyStorageFlags.DefaultKeySet : X509KeyStorageFlags.EphemeralKeySet);
        try
        {
            return [.. X509CertificateLoader.LoadPkcs12Collection(block.Data ?? [], password?.Value, storage)];
        }
        catch (CryptographicException error)
        {
            throw file.CreateException(error.HResult != InvalidPassword ? $"is a PFX file that cannot be loaded: {error.Message}"
                : password is null ? "is a password-protected PFX file. Export its certificates with 'openssl pkcs12 -nokeys'"
                : $"is an encrypted PFX file, and {password.Setting} is missing or wrong");
        }
    }

    /// <summary>Reads the certificates in a PKCS #7 SignedData structure (RFC 2315, section 9.1).</summary>
    private static List<X509Certificate2> ReadPkcs7(byte[] data)
    {
        var content = new AsnReader(data, AsnEncodingRules.BER).ReadSequence();
        content.ReadObjectIdentifier();
        var fields = content.ReadSequence(FirstField).ReadSequence();
        while (fields.PeekTag() != FirstField)
        {
            fields.ReadEncodedValue();
        }

        var certificates = new List<X509Certificate2>();
        for (var list = fields.ReadSequence(FirstField); list.HasData;)
        {
            certificates.Add(X509CertificateLoader.LoadCertificate(list.ReadEncodedValue().Span));
        }

        return certificates;
    }

    /// <summary>Sorts certificates into chain order, from leaf to root, and removes their private keys.</summary>
    private static IEnumerable<CertificateEntry> LeafFirst(List<X509Certificate2> certificates)
    {
        var leaf = certificates.Find(one => one.HasPrivateKey)
            ?? certificates.Find(one => !certificates.Exists(other => !ReferenceEquals(other, one) && other.Issuer == one.Subject));
        var chain = new List<X509Certificate2>();
        for (var next = leaf; next is not null && !chain.Contains(next); next = certificates.Find(one => one.Subject == chain[^1].Issuer))
        {
            chain.Add(next);
        }

        return chain.Concat(certificates)
            .DistinctBy(one => one.Thumbprint, StringComparer.Ordinal)
            .Select(one => CertificateEntry.Parse(one.RawData));
    }
}
