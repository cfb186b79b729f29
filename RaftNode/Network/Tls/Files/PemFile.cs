using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace RaftNode.Network.Tls.Files;

/// <summary>The text of a file that a setting names.</summary>
internal sealed record PemFile(string Setting, string Path, string Text)
{
    /// <summary>Twenty times the bundle of all public authorities.</summary>
    private const int MaxBytes = 4 << 20;

    /// <summary>Reads a file in UTF-8, or in the encoding that its byte order mark names.</summary>
    /// <exception cref="TlsException">The setting is empty, or the file cannot be read.</exception>
    public static PemFile Read(string setting, string folder, string name)
    {
        if (name.Length == 0)
        {
            throw new TlsException($"No {setting} configured!");
        }

        var file = new PemFile(setting, System.IO.Path.Combine(folder, name), "");
        try
        {
            using var stream = new FileStream(file.Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var bytes = stream.Length <= MaxBytes ? new byte[stream.Length] : throw new IOException($"It is over {MaxBytes >> 20} MB.");
            stream.ReadExactly(bytes);
            using var reader = new StreamReader(new MemoryStream(bytes));

            // Concatenated files may have byte order marks within, and may lack the line end between two blocks.
            return file with { Text = reader.ReadToEnd().Replace('\ufeff', '\n').Replace("-----BEGIN", "\n-----BEGIN") };
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            throw name.Contains("-----BEGIN", StringComparison.Ordinal)
                ? new TlsException($"{setting} takes the path of a file, not its content")
                : file.Problem($"cannot be read: {problem.Message}");
        }
    }

    /// <summary>Parses all certificates of the file, of which there is at least one.</summary>
    public X509Certificate2Collection Certificates()
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(Text);
        }
        catch (CryptographicException)
        {
            // The count below tells.
        }

        return certificates.Count < Text.AsSpan().Count("-----BEGIN CERTIFICATE-----") ? throw Problem("has a damaged certificate")
            : certificates.Count == 0 ? throw Problem("has no certificate in PEM format: convert DER or PFX files with openssl")
            : certificates;
    }

    public TlsException Problem(string predicate) => new($"{Setting} {Path} {predicate}");

    /// <summary>Leaves the text out, which may be a key.</summary>
    public override string ToString() => Path;
}
