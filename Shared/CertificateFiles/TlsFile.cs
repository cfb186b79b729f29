using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace RedisTopologies.Shared.CertificateFiles;

/// <summary>
/// Holds the contents of a certificate or key file. Binary formats are converted to PEM so that parsers need to handle only one format.
/// </summary>
/// <param name="Setting">The name of the setting that specifies the file.</param>
/// <param name="Path">The file path, for error messages.</param>
/// <param name="Text">The contents in PEM format.</param>
internal sealed partial record TlsFile(string Setting, string Path, string Text)
{
    /// <summary>The maximum file size in bytes, about 20 times the size of the public CA bundle.</summary>
    private const int MaxBytes = 4 << 20;

    /// <summary>
    /// The minimum length at which a Base64 value is assumed to be key material instead of a file path. A typical P-256 private key is
    /// slightly longer.
    /// </summary>
    private const int MinEncodedLength = 160;

    private const string Begin = "-----BEGIN";

    public List<PemBlock> Blocks => PemBlock.Parse(Text);

    /// <summary>Gets a suffix for error messages that lists the PEM labels in the file, or an empty string if there are none.</summary>
    public string Contents => Blocks is [_, ..] blocks
        ? $" (it contains: {string.Join(", ", blocks.Select(block => block.Label).Distinct(StringComparer.Ordinal))})"
        : "";

    [GeneratedRegex(@"^[ \t]*#.*?$", RegexOptions.Multiline, Timeout.Infinite)]
    private static partial Regex CommentLine { get; }

    /// <summary>Reads a certificate or key file and converts it to PEM.</summary>
    /// <exception cref="TlsFileException">The file can't be read.</exception>
    public static TlsFile Read(string setting, string path, string directory = "")
    {
        var fullPath = System.IO.Path.Combine(directory, path);
        try
        {
            using var stream = new FileStream(fullPath, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var bytes = stream.Length <= MaxBytes
                ? new byte[stream.Length]
                : throw new IOException($"The file is larger than {MaxBytes >> 20} MB.");
            stream.ReadExactly(bytes);
            return new(setting, fullPath, ToPem(bytes));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            // The configured path may actually be a private key, which must not appear in the error message.
            var isContent = path.Contains(Begin, StringComparison.Ordinal) || (path.Length >= MinEncodedLength && Base64.IsValid(path));
            throw new TlsFileException(setting, isContent
                ? "must be a file path, not the file's contents"
                : $"{fullPath} cannot be read: {GetReason(error, fullPath)}");
        }
    }

    /// <summary>Creates an instance from a setting that contains the file contents directly, as PEM text or Base64.</summary>
    public static TlsFile FromValue(string setting, string value) => new(setting, "the value", ToPem(Encoding.UTF8.GetBytes(value)));

    public TlsFileException CreateException(string predicate) => new(Setting, $"{Path} {predicate}");

    /// <summary>Returns the file path. The contents are omitted because they may include a private key.</summary>
    public override string ToString() => Path;

    private static string GetReason(Exception error, string path) => error switch
    {
        UnauthorizedAccessException when Directory.Exists(path) => "it is a directory",
        FileNotFoundException when new FileInfo(path).LinkTarget is { } target => $"it links to {target}, which does not exist",
        _ => error.Message,
    };

    private static string ToPem(byte[] bytes, bool mayBeBase64 = true)
    {
        if (PemBlock.DetectLabel(bytes) is { } label)
        {
            return PemEncoding.WriteString(label, bytes);
        }

        // Concatenated files may contain several byte order marks, and may lack the line break between two blocks.
        using var reader = new StreamReader(new MemoryStream(bytes));
        var text = reader.ReadToEnd().Replace('\ufeff', '\n').ReplaceLineEndings("\n");
        return mayBeBase64 && Base64.IsValid(text)
            ? ToPem(Convert.FromBase64String(text), mayBeBase64: false)
            : CommentLine.Replace(text, "").Replace(Begin, $"\n{Begin}", StringComparison.Ordinal);
    }
}
