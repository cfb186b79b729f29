namespace RaftNode.Network.Tls.Files;

/// <summary>All files of the TLS settings, as they were at one moment.</summary>
internal sealed class TlsFiles
{
    /// <summary>The hexadecimal digits in the names that <c>openssl rehash</c> gives, such as <c>9d66eef0.0</c>.</summary>
    private const int HashDigits = 8;

    /// <summary>Reads the files. Relative paths count from <paramref name="folder"/>.</summary>
    /// <exception cref="TlsException">A file is missing or cannot be read.</exception>
    public TlsFiles(TlsSettings settings, string folder)
    {
        (Settings, Folder) = (settings, folder);
        Server = Read(settings.Server);
        Client = settings.Client is { Certificate: "", Key: "" } ? null : Read(settings.Client);
        Authorities = settings.AuthorityFile.Length == 0 ? [] : [PemFile.Read("tls-ca-cert-file", folder, settings.AuthorityFile)];
        if (settings.AuthorityFolder.Length > 0)
        {
            Authorities = [.. Authorities, .. ReadAuthorities(Path.Combine(folder, settings.AuthorityFolder))];
        }

        DhParameters = settings.DhParametersFile.Length == 0 ? null : PemFile.Read("tls-dh-params-file", folder, settings.DhParametersFile);
    }

    public TlsSettings Settings { get; }

    public string Folder { get; }

    public (PemFile Certificate, PemFile Key) Server { get; }

    public (PemFile Certificate, PemFile Key)? Client { get; }

    public IReadOnlyList<PemFile> Authorities { get; }

    public PemFile? DhParameters { get; }

    public bool HasSameContent(TlsFiles other) =>
        (Server, Client, DhParameters) == (other.Server, other.Client, other.DhParameters) && Authorities.SequenceEqual(other.Authorities);

    private (PemFile, PemFile) Read(IdentityFiles files) =>
        (PemFile.Read($"{files.Prefix}-cert-file", Folder, files.Certificate), PemFile.Read($"{files.Prefix}-key-file", Folder, files.Key));

    /// <summary>Only files with hashed names are trusted, as in Redis.</summary>
    private PemFile[] ReadAuthorities(string folder)
    {
        string[] names;
        try
        {
            names = [.. new DirectoryInfo(folder).EnumerateFiles().Select(file => file.Name).Where(IsHashed).Order(StringComparer.Ordinal)];
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new TlsException($"tls-ca-cert-dir {folder} cannot be read: {problem.Message}");
        }

        return names.Length + Authorities.Count == 0
            ? throw new TlsException($"tls-ca-cert-dir {folder} has no certificate under a hashed name: run 'openssl rehash' on it")
            : Array.ConvertAll(names, name => PemFile.Read("tls-ca-cert-dir", folder, name));
    }

    private static bool IsHashed(string name) =>
        name.Split('.') is [{ Length: HashDigits } hash, var number] && hash.All(char.IsAsciiHexDigit) && uint.TryParse(number, out _);
}
