using System.Diagnostics.CodeAnalysis;
using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Text;

namespace RedisTopologies.Shared.CertificateFiles;

/// <summary>
/// Provides support for encrypted private keys in PKCS #8 format, which .NET decrypts, and in OpenSSL's traditional format.
/// </summary>
internal static class KeyEncryption
{
    private const int SaltBytes = 8;
    private const string Pbes2 = "1.2.840.113549.1.5.13";
    private const string Scrypt = "1.3.6.1.4.1.11591.4.11";
    private const string FixedByFormat = "The key file format requires this algorithm.";

    /// <summary>The PBES2 algorithms that .NET implements: PBKDF2, and AES-128, AES-192, AES-256, 3DES, RC2 and DES in CBC mode.</summary>
    private static readonly string[] Pbes2Algorithms =
    [
        "1.2.840.113549.1.5.12", "2.16.840.1.101.3.4.1.2", "2.16.840.1.101.3.4.1.22", "2.16.840.1.101.3.4.1.42", "1.2.840.113549.3.7",
        "1.2.840.113549.3.2", "1.3.14.3.2.7",
    ];

    public static bool IsEncrypted(PemBlock block) => block.Cipher.Length > 0 || block.Label == PemBlock.EncryptedKey;

    /// <summary>Returns the name of the key's encryption algorithm if it is unsupported; otherwise, null.</summary>
    public static string? GetUnsupportedAlgorithm(PemBlock block)
    {
        if (block.Cipher.Split(',') is [var cipher, _])
        {
            return GetKeySize(cipher) is null ? cipher : null;
        }

        try
        {
            var scheme = new AsnReader(block.Data, AsnEncodingRules.BER).ReadSequence().ReadSequence();
            if (scheme.ReadObjectIdentifier() != Pbes2)
            {
                return null;
            }

            var parameters = scheme.ReadSequence();
            string[] used = [parameters.ReadSequence().ReadObjectIdentifier(), parameters.ReadSequence().ReadObjectIdentifier()];
            return used.Except(Pbes2Algorithms, StringComparer.Ordinal)
                .Select(oid => oid == Scrypt ? "scrypt" : new Oid(oid).FriendlyName ?? oid)
                .FirstOrDefault();
        }
        catch (AsnContentException)
        {
            return null;
        }
    }

    /// <summary>
    /// Decrypts a private key in OpenSSL's traditional format. The encryption key is derived with MD5 from the password and the first eight
    /// bytes of the IV.
    /// </summary>
    /// <exception cref="CryptographicException">The cipher is unsupported, or the password is incorrect.</exception>
    [SuppressMessage("Security", "CA5350", Justification = FixedByFormat)]
    [SuppressMessage("Security", "CA5351", Justification = FixedByFormat)]
    public static byte[] DecryptTraditional(PemBlock block, string password)
    {
        var parts = block.Cipher.Split(',');
        var (name, iv) = (parts[0], Convert.FromHexString(parts[1]));
        var keyBytes = GetKeySize(name) ?? throw new CryptographicException($"{name} is not supported.");
        byte[] salted = [.. Encoding.UTF8.GetBytes(password), .. iv.AsSpan(0, SaltBytes)];
        var first = MD5.HashData(salted);
        byte[] derived = [.. first, .. MD5.HashData([.. first, .. salted])];
        using SymmetricAlgorithm cipher = name.StartsWith("AES", StringComparison.Ordinal) ? Aes.Create() : TripleDES.Create();
        cipher.Key = derived[..keyBytes];
        return cipher.DecryptCbc(block.Data ?? [], iv);
    }

    private static int? GetKeySize(string cipher) => cipher switch
    {
        "AES-128-CBC" => 16,
        "AES-192-CBC" or "DES-EDE3-CBC" => 24,
        "AES-256-CBC" => 32,
        _ => null,
    };
}
