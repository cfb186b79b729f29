namespace RaftNode.Backups.Stores;

/// <summary>The place of backups: a folder, <c>s3://bucket/prefix</c> or <c>azure://container/prefix</c>.</summary>
/// <param name="Scheme">Empty for a folder.</param>
/// <param name="Root">The folder, bucket or container.</param>
/// <param name="Prefix">The beginning of all names: empty, or ending with <c>/</c>.</param>
internal sealed record StoreLocation(string Scheme, string Root, string Prefix)
{
    public const string Forms = "s3://bucket/prefix or azure://container/prefix; endpoints and credentials go in environment variables";

    /// <summary>Returns null for any other text. It may be an address with credentials, so no message may quote it.</summary>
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

    /// <summary>Makes the client, without any request.</summary>
    /// <exception cref="IOException">A variable is missing or wrong.</exception>
    public IObjectStore Open(StoreVariables variables, CloudStoreFactory? cloudStores) => Scheme.Length == 0
        ? new FolderStore(Root)
        : cloudStores?.Invoke(this, variables)
            ?? throw new IOException("An in-process server can back up only to a directory. Run RaftNode as a process to use S3 or Azure");

    public override string ToString() => Scheme.Length == 0 ? Root : $"{Scheme}://{Root}/{Prefix}".TrimEnd('/');
}
