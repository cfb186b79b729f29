namespace RaftNode.Backups.Stores;

/// <summary>Represents a backup location: a directory, <c>s3://bucket/prefix</c> or <c>azure://container/prefix</c>.</summary>
/// <param name="Scheme">The URL scheme, or an empty string for a directory.</param>
/// <param name="Root">The directory, bucket or container.</param>
/// <param name="Prefix">The prefix of all object names, which is either empty or ends with <c>/</c>.</param>
internal sealed record StoreLocation(string Scheme, string Root, string Prefix)
{
    public const string SupportedFormats =
        "s3://bucket/prefix or azure://container/prefix. Set endpoints and credentials in environment variables";

    /// <summary>
    /// Parses a backup location, or returns null if it is invalid. Invalid text can contain credentials, so callers must not include it in
    /// messages.
    /// </summary>
    public static StoreLocation? Parse(string text)
    {
        if (text.Split("://", 2) is not [var scheme, var rest])
        {
            return text.Length == 0 || text.Contains('\0') || text.Contains("AccountKey=", StringComparison.OrdinalIgnoreCase)
                ? null
                : new StoreLocation("", Path.TrimEndingDirectorySeparator(Path.GetFullPath(text)), "");
        }

        return scheme.ToLowerInvariant() is ("s3" or "azure") and var known && !rest.AsSpan().ContainsAny("@:?;")
            && rest.Split('/', StringSplitOptions.RemoveEmptyEntries) is [var root, .. var folders]
                ? new StoreLocation(known, root, string.Concat(folders.Select(folder => $"{folder}/")))
                : null;
    }

    /// <summary>Creates the storage client without sending a request.</summary>
    /// <exception cref="IOException">An environment variable is missing or invalid.</exception>
    public IObjectStore Open(StoreVariables variables, CloudStoreFactory? cloudStores) => Scheme.Length == 0
        ? new DirectoryStore(Root)
        : cloudStores?.Invoke(this, variables)
            ?? throw new IOException("An in-process server can back up only to a directory. Run RaftNode as a process to use S3 or Azure");

    public override string ToString() => Scheme.Length == 0 ? Root : $"{Scheme}://{Root}/{Prefix}".TrimEnd('/');
}
