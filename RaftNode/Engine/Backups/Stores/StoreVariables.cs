namespace RaftNode.Backups.Stores;

/// <summary>
/// Reads a backup store's endpoint and credentials from environment variables. They aren't server settings, because settings are visible in
/// CONFIG GET and on the command line.
/// </summary>
internal sealed class StoreVariables(Func<string, string?> read)
{
    public const string AccessKey = "AWS_ACCESS_KEY_ID";
    public const string SecretKey = "AWS_SECRET_ACCESS_KEY";
    public const string SessionToken = "AWS_SESSION_TOKEN";
    public const string ConnectionString = "AZURE_STORAGE_CONNECTION_STRING";
    public const string AccountKey = "AZURE_STORAGE_KEY";
    public const string SasToken = "AZURE_STORAGE_SAS_TOKEN";

    private static readonly string[] SecretNames =
    [
        SecretKey, SessionToken, AccountKey, "AWS_CONTAINER_AUTHORIZATION_TOKEN", "AZURE_CLIENT_SECRET",
        "AZURE_CLIENT_CERTIFICATE_PASSWORD", "AZURE_PASSWORD", "IDENTITY_HEADER", "MSI_SECRET",
    ];

    public static StoreVariables FromEnvironment { get; } = new(Environment.GetEnvironmentVariable);

    /// <summary>
    /// Returns the value of a variable, or null if it isn't set. Surrounding whitespace and quotes, which secret files and <c>.env</c>
    /// files often add, are removed.
    /// </summary>
    public string? Find(string name) => read(name)?.Trim(' ', '\t', '\r', '\n', '"', '\uFEFF') is [_, ..] value ? value : null;

    public string Require(string name) => Find(name) ?? throw new IOException($"Set the environment variable {name}");

    public string? FindUrl(string name) => Find(name) is not { } text ? null
        : Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "", Query: "" } ? text
        : throw new IOException($"{name} must be an http:// or https:// address without credentials");

    public bool? FindBoolean(string name) => Find(name)?.ToUpperInvariant() switch
    {
        null => null,
        "TRUE" or "YES" or "1" => true,
        "FALSE" or "NO" or "0" => false,
        _ => throw new IOException($"{name} must be true or false"),
    };

    /// <summary>
    /// Returns the secrets in the environment variables so that they can be redacted. A store can echo the request in its error message.
    /// </summary>
    public IEnumerable<string?> GetSecrets() => SecretNames.Select(Find).Concat(
        from part in $"{Find(ConnectionString)};{Find(SasToken)}".Split(';', '&', '?')
        let pair = part.Replace("SharedAccessSignature=", "", StringComparison.OrdinalIgnoreCase).Split('=', 2)
        where pair is [_, [_, ..]] && pair[0].Trim().ToUpperInvariant() is "ACCOUNTKEY" or "SIG"
        select pair[1]);
}
