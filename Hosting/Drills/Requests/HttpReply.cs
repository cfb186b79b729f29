using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace RedisTopologies.Hosting.Drills.Requests;

/// <summary>Holds an HTTP response. Only its status may be reported, because the rest can be secret.</summary>
internal sealed partial class HttpReply(Uri url, HttpResponseMessage response)
{
    public Uri Url { get; } = url;

    /// <summary>Gets the three digits of the status code.</summary>
    public string Status { get; } = ((int)response.StatusCode).ToString(CultureInfo.InvariantCulture);

    /// <summary>Gets the absolute URL to which the response redirects, or null if it isn't a redirect.</summary>
    public Uri? Location { get; } =
        (int)response.StatusCode / 100 == 3 && Uri.TryCreate(url, response.Headers.Location?.OriginalString, out var next) ? next : null;

    public string? MediaType { get; } = response.Content.Headers.ContentType?.MediaType;

    public IReadOnlyList<KeyValuePair<string, string>> Headers { get; } =
    [
        .. response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
            .Select(header => KeyValuePair.Create(header.Key, header.Value.ToString())),
    ];

    public string Body { get; init; } = string.Empty;

    /// <summary>Gets a value indicating whether the body reached <see cref="Visitor.MaxBodyLength"/>.</summary>
    public bool IsTruncated { get; init; }

    /// <summary>Gets a value indicating whether the app asks the visitor to sign in.</summary>
    public bool NeedsLogin => Status is "401" or "403" || (Location is not null && LoginUrl.IsMatch(Location.PathAndQuery));

    public bool HasPasswordField => PasswordField.IsMatch(Body);

    private string DecodedBody => field ??= WebUtility.HtmlDecode(Body);

    [GeneratedRegex("""<input[^>]*\stype=["']?password""", RegexOptions.IgnoreCase | RegexOptions.NonBacktracking)]
    private static partial Regex PasswordField { get; }

    [GeneratedRegex(
        @"/((log|sign)[-_]?(in|on)|authorize)\b|[?&]response_type=",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex LoginUrl { get; }

    /// <summary>Determines whether the body contains a text, either as it is or encoded as HTML.</summary>
    public bool Contains(string? text) =>
        text is not null && (Body.Contains(text, StringComparison.Ordinal) || DecodedBody.Contains(text, StringComparison.Ordinal));
}
