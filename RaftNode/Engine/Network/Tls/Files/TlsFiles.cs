using RedisTopologies.Shared.CertificateFiles;

namespace RaftNode.Network.Tls.Files;

/// <summary>Contains the contents of all files referenced by the TLS settings, as read at one point in time.</summary>
internal sealed class TlsFiles
{
    public const string DirectorySetting = "tls-ca-cert-dir";

    /// <summary>The number of hexadecimal digits in the file names that <c>openssl rehash</c> creates, such as <c>9d66eef0.0</c>.</summary>
    private const int HashDigits = 8;

    private readonly List<TlsFile> _caFiles = [];
    private readonly List<string> _skipped = [];

    /// <summary>Reads the TLS files. Relative paths are resolved against <paramref name="baseDirectory"/>.</summary>
    /// <exception cref="TlsException">A required file is missing or can't be read.</exception>
    public TlsFiles(TlsSettings settings, string baseDirectory)
    {
        (Settings, BaseDirectory) = (settings, baseDirectory);
        Server = Read(settings.Server);
        Client = settings.Client is { Certificate: "", Key: "" } ? null : Read(settings.Client);
        if (settings.CaCertFile.Length > 0)
        {
            _caFiles.Add(Read("tls-ca-cert-file", settings.CaCertFile));
        }

        if (settings.CaCertDirectory.Length > 0)
        {
            ReadDirectories(settings.CaCertDirectory);
        }

        DhParameters = settings.DhParametersFile.Length == 0 ? null : Read("tls-dh-params-file", settings.DhParametersFile);
    }

    public TlsSettings Settings { get; }

    public string BaseDirectory { get; }

    public (TlsFile Certificate, TlsFile Key) Server { get; }

    public (TlsFile Certificate, TlsFile Key)? Client { get; }

    public IReadOnlyList<TlsFile> CaFiles => _caFiles;

    /// <summary>
    /// Gets the error messages for the entries in <c>tls-ca-cert-dir</c> that couldn't be read. OpenSSL also ignores such entries.
    /// </summary>
    public IReadOnlyList<string> Skipped => _skipped;

    public TlsFile? DhParameters { get; }

    public bool HasSameContent(TlsFiles other) =>
        (Server, Client, DhParameters) == (other.Server, other.Client, other.DhParameters) && CaFiles.SequenceEqual(other.CaFiles);

    private (TlsFile, TlsFile) Read(IdentityFiles files) =>
        (Read($"{files.Prefix}-cert-file", files.Certificate), Read($"{files.Prefix}-key-file", files.Key));

    private TlsFile Read(string setting, string path) => PemFile.Read(setting, BaseDirectory, path).Content;

    /// <summary>
    /// Reads the CA certificates in <c>tls-ca-cert-dir</c>. As in OpenSSL, the setting can list several directories, and only files with
    /// hashed names are trusted.
    /// </summary>
    private void ReadDirectories(string value)
    {
        var directories = Directory.Exists(Path.Combine(BaseDirectory, value))
            ? [value]
            : value.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries);
        foreach (var path in directories.SelectMany(directory => ListHashedFiles(Path.Combine(BaseDirectory, directory))))
        {
            try
            {
                _caFiles.Add(TlsFile.Read(DirectorySetting, path));
            }
            catch (TlsFileException exception)
            {
                _skipped.Add(exception.Message);
            }
        }

        if (_caFiles.Count == 0)
        {
            throw new TlsException(_skipped.FirstOrDefault()
                ?? $"{DirectorySetting} {Path.Combine(BaseDirectory, value)} has no certificates with hashed names. "
                    + "Run 'openssl rehash' on it");
        }
    }

    private string[] ListHashedFiles(string directory)
    {
        try
        {
            return [.. Directory.EnumerateFiles(directory).Where(path => IsHashed(Path.GetFileName(path))).Order(StringComparer.Ordinal)];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            _skipped.Add($"{DirectorySetting} {directory} cannot be read: {exception.Message}");
            return [];
        }
    }

    private static bool IsHashed(string name) =>
        name.Split('.') is [{ Length: HashDigits } hash, var number] && hash.All(char.IsAsciiHexDigit) && uint.TryParse(number, out _);
}
