namespace RaftNode.Backups.Stores;

/// <summary>
/// The environment variables with a store's address and credentials. As settings they would show in CONFIG GET and in command lines.
/// </summary>
internal sealed class StoreVariables(Func<string, string?> read)
{
    public const string AccessKey = "AWS_ACCESS_KEY_ID";
    public const string SecretKey = "AWS_SECRET_ACCESS_KEY";
    public const string SessionToken = "AWS_SESSION_TOKEN";
    public const string ConnectionString = "AZURE_STORAGE_CONNECTION_STRING";

    public static StoreVariables OfProcess { get; } = new(Environment.GetEnvironmentVariable);

    /// <summary>Returns a value without the line end or quotes that secret files and <c>.env</c> files leave on it, or null.</summary>
    public string? Find(string name) => read(name)?.Trim(' ', '\t', '\r', '\n', '"', '\uFEFF') is [_, ..] value ? value : null;

    public string Require(string name) => Find(name) ?? throw new IOException($"Set the environment variable {name}");

    public string? FindUrl(string name) => Find(name) is not { } text ? null
        : Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "", Query: "" } ? text
        : throw new IOException($"{name} must be an http:// or https:// address without credentials");

    /// <summary>Removes the credentials from a text. A store may quote the request in its error.</summary>
    public string Redact(string text)
    {
        var ofAzure =
            from part in (Find(ConnectionString) ?? "").Split(';', '&', '?')
            let pair = part.Replace("SharedAccessSignature=", "", StringComparison.OrdinalIgnoreCase).Split('=', 2)
            where pair is [_, [_, ..]] && pair[0].Trim().ToUpperInvariant() is "ACCOUNTKEY" or "SIG"
            select pair[1];
        return ofAzure.Concat([Find(SecretKey), Find(SessionToken)]).OfType<string>()
            .Aggregate(text, (rest, secret) => rest.Replace(secret, "(redacted)"));
    }
}
