using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace RaftNode.Network.Tls.Files;

/// <summary>Reads private keys in PEM: plain, encrypted by PKCS #8, or encrypted as OpenSSL did before version 3.</summary>
internal static partial class PrivateKeyFile
{
    private const int SaltBytes = 8;
    private const string FixedByFormat = "The format of existing key files prescribes the algorithm.";

    [GeneratedRegex(
        @"BEGIN (?<label>[A-Z ]+)-----\s+Proc-Type: 4,ENCRYPTED\s+DEK-Info: (?<cipher>[\w-]+),(?<iv>\w+)\s(?<data>[^-]+)",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex Traditional { get; }

    /// <summary>Imports the key of a file.</summary>
    /// <exception cref="TlsException">The file has no key of that kind, or the password is wrong.</exception>
    public static void Import(AsymmetricAlgorithm key, PemFile file, string password)
    {
        var traditional = Traditional.Match(file.Text);
        var isPkcs8Encrypted = file.Text.Contains("BEGIN ENCRYPTED PRIVATE KEY", StringComparison.Ordinal);
        try
        {
            if (isPkcs8Encrypted)
            {
                key.ImportFromEncryptedPem(file.Text, password);
            }
            else
            {
                key.ImportFromPem(traditional.Success ? Decrypt(traditional.Groups, file, password) : file.Text);
            }
        }
        catch (Exception problem) when (problem is ArgumentException or CryptographicException or FormatException)
        {
            throw file.Problem(isPkcs8Encrypted || traditional.Success
                ? $"is encrypted, and {file.Setting}-pass is missing or wrong"
                : $"must have one private key in PEM format, of the certificate's kind ({key.SignatureAlgorithm})");
        }
    }

    /// <summary>The key of the cipher is a chain of MD5 hashes over the password and the beginning of the IV.</summary>
    [SuppressMessage("Security", "CA5350", Justification = FixedByFormat)]
    [SuppressMessage("Security", "CA5351", Justification = FixedByFormat)]
    private static string Decrypt(GroupCollection parts, PemFile file, string password)
    {
        var (name, iv) = (parts["cipher"].Value, Convert.FromHexString(parts["iv"].Value));
        var keyBytes = name switch
        {
            "AES-128-CBC" => 16,
            "AES-192-CBC" or "DES-EDE3-CBC" => 24,
            "AES-256-CBC" => 32,
            _ => throw file.Problem($"is encrypted with {name}: convert it with 'openssl pkcs8 -topk8'"),
        };
        byte[] salted = [.. Encoding.UTF8.GetBytes(password), .. iv.AsSpan(0, SaltBytes)];
        var first = MD5.HashData(salted);
        byte[] derived = [.. first, .. MD5.HashData([.. first, .. salted])];
        using SymmetricAlgorithm cipher = name.StartsWith("AES", StringComparison.Ordinal) ? Aes.Create() : TripleDES.Create();
        cipher.Key = derived[..keyBytes];
        return PemEncoding.WriteString(parts["label"].Value, cipher.DecryptCbc(Convert.FromBase64String(parts["data"].Value), iv));
    }
}
