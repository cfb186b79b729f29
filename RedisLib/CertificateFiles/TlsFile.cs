using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace RedisLib.CertificateFiles;

/// <summary>The content of a certificate or key file. Binary formats are converted to PEM, so that the parsers see one format.</summary>
/// <param name="Setting">The setting that names the file.</param>
/// <param name="Path">The path, for error messages.</param>
/// <param name="Text">The content as PEM.</param>
internal sealed partial record TlsFile(string Setting, string Path, string Text)
{
    /// <summary>The maximum size of a file, about 20 times the public CA bundle.</summary>
    private const int MaxBytes = 4 << 20;

    /// <summary>The length from which a Base64 value is treated as content rather than a path. The shortest keys are this long.</summary>
    private const int MinEncodedLength = 160;

    private const string Begin = "-----BEGIN";

    public List<PemBlock> Blocks => PemBlock.Parse(Text);

    /// <summary>A note for error messages that lists the PEM labels in the file, or an empty string if it has none.</summary>
    public string Contents => Blocks is [_, ..] blocks
        ? $" (it contains: {string.Join(", ", blocks.Select(block => block.Label).Distinct(StringComparer.Ordinal))})"
        : "";

    [GeneratedRegex(@"^[ \t]*#.*?$", RegexOptions.Multiline, Timeout.Infinite)]
    private static partial Regex CommentLine { get; }

    /// <summary>Reads a file.</summary>
    /// <exception cref="TlsFileException">The file can't be read.</exception>
    public static TlsFile Read(string setting, string path, string directory = "")
    {
        var fullPath = System.IO.Path.Combine(directory, path);
        try
        {
            using var stream = new FileStream(fullPath, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var bytes = stream.Length <= MaxBytes ? new byte[stream.Length] : throw new IOException($"It is over {MaxBytes >> 20} MB.");
            stream.ReadExactly(bytes);
            return new(setting, fullPath, ToPem(bytes));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            // The value may be a private key, which must not appear in the message.
            var isContent = path.Contains(Begin, StringComparison.Ordinal) || (path.Length >= MinEncodedLength && Base64.IsValid(path));
            throw new TlsFileException(setting, isContent
                ? "takes the path of a file, not its content"
                : $"{fullPath} cannot be read: {ReasonOf(error, fullPath)}");
        }
    }

    /// <summary>Wraps a setting whose value is the content of a file, as text or in Base64.</summary>
    public static TlsFile FromValue(string setting, string value) => new(setting, "the value", ToPem(Encoding.UTF8.GetBytes(value)));

    public TlsFileException Problem(string predicate) => new(Setting, $"{Path} {predicate}");

    /// <summary>Returns the path, never the content, which may be a key.</summary>
    public override string ToString() => Path;

    private static string ReasonOf(Exception error, string path) => error switch
    {
        UnauthorizedAccessException when Directory.Exists(path) => "it is a directory",
        FileNotFoundException when new FileInfo(path).LinkTarget is { } target => $"it links to {target}, which does not exist",
        _ => error.Message,
    };

    private static string ToPem(byte[] bytes, bool mayBeBase64 = true)
    {
        if (PemBlock.LabelOf(bytes) is { } label)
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
