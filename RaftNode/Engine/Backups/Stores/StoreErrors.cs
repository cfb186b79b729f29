using System.Text.RegularExpressions;

namespace RaftNode.Backups.Stores;

/// <summary>Formats an exception from a storage client as a single line that describes the cause, with secrets redacted.</summary>
internal static partial class StoreErrors
{
    /// <summary>
    /// The maximum length of a description, in characters. It is large enough for a credential chain error, which explains why each source
    /// failed.
    /// </summary>
    private const int MaxLength = 1500;
    private const string Redacted = "(redacted)";

    public static string Describe(Exception exception, StoreVariables variables, IObjectStore? store = null)
    {
        var secrets = variables.GetSecrets().Concat(store?.Secrets ?? []).OfType<string>().Where(secret => secret.Length > 0)
            .SelectMany(secret => new[] { secret, Uri.EscapeDataString(secret), Uri.UnescapeDataString(secret) })
            .OrderByDescending(secret => secret.Length)
            .ToList();
        var text = "";
        for (var cause = exception; cause is not null; cause = cause.InnerException)
        {
            // Skip the message of an AggregateException, which repeats the same error for each retry.
            var message = cause is AggregateException ? "" : Clean(cause.Message, secrets);
            if (!text.Contains(message, StringComparison.Ordinal))
            {
                text += text.Length == 0 ? message : $": {message}";
            }

            if (store?.GetErrorDetail(cause) is { } detail)
            {
                text += $" ({Clean(detail, secrets)})";
            }
        }

        return text.Length == 0 ? exception.GetType().Name : text.Length > MaxLength ? $"{text[..MaxLength]}..." : text.Trim();
    }

    private static string Clean(string message, List<string> secrets)
    {
        var redacted = Token().Replace(secrets.Aggregate(message, (rest, secret) => rest.Replace(secret, Redacted)), Redacted);
        var words = Noise().Replace(redacted, "").Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return string.Join(' ', words).TrimEnd('.');
    }

    /// <summary>
    /// Matches secrets that don't come from environment variables: JSON Web Tokens, session tokens, signatures and the user info in a URL.
    /// </summary>
    [GeneratedRegex(
        @"eyJ[\w-]+\.[\w.-]+|[A-Za-z0-9+/=%]{100,}|(?<=\b(sig|Signature)=)[^&\s,]+|(?<=://)[^/@\s]+(?=@)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 5000)]
    private static partial Regex Token();

    /// <summary>Matches boilerplate in exception messages, including the response dump that the Azure client appends.</summary>
    [GeneratedRegex(
        @", see inner exception|^Exception of type '\S+' was thrown\.|\n(RequestId|Time|Status|ErrorCode):.*"
        + @"|\n(Additional Information|Content|Headers):[\s\S]*|See the troubleshooting guide for more information\. \S+",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 5000)]
    private static partial Regex Noise();
}
