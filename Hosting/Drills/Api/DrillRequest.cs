using System.Text.RegularExpressions;

namespace RedisTopologies;

/// <summary>Specifies a request or a file of requests that the user has listed.</summary>
/// <param name="Resource">The name of the resource that receives the requests, or null to infer it.</param>
/// <param name="Request">The request, or null if there is a file.</param>
/// <param name="File">The path of an <c>.http</c> file, or null.</param>
internal sealed record RequestSource(string? Resource, DrillRequest? Request, string? File);

/// <summary>Describes an HTTP request. It has no host, because a drill sends requests only to the application's own resources.</summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Target">The path and the query.</param>
internal sealed partial record DrillRequest(string Method, string Target)
{
    /// <summary>The alternatives for an HTTP method in a regular expression.</summary>
    public const string Methods = "GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS";

    public const string FormType = "application/x-www-form-urlencoded";

    /// <summary>The text in the <see cref="Body"/> that stands for the next of the <see cref="Files"/>.</summary>
    public const string FileMarker = "\0file\0";

    /// <summary>The timeout of an HTTP request. It outlasts several consecutive Redis timeouts.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    public IReadOnlyList<KeyValuePair<string, string>> Headers { get; init; } = [];

    public string? Body { get; init; }

    /// <summary>Gets the contents of the files in the body, which are sent unchanged.</summary>
    public IReadOnlyList<byte[]> Files { get; init; } = [];

    /// <summary>Gets the parts that can contain variables.</summary>
    public IEnumerable<string> Texts => [Target, .. Headers.Select(header => header.Value), Body ?? string.Empty];

    /// <summary>Gets a value indicating whether the connection stays open for later requests.</summary>
    public bool KeepsAlive { get; init; }

    /// <summary>Gets the target before its variables were replaced, or null if it has none.</summary>
    public string? Template { get; init; }

    /// <summary>Gets the name of the request in reports. It omits the query and the values of variables, which can be secret.</summary>
    public string Label => $"{Method} {(Template ?? Target).Split('?')[0]}";

    [GeneratedRegex(
        $@"^((?<method>{Methods})\s+)?(?<target>/\S*)$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex MethodAndPath { get; }

    /// <summary>Matches a Windows path, and captures the part after the directory in which Git or MSYS2 is installed.</summary>
    [GeneratedRegex(
        @"(^|[;:])[a-z]:[/\\](.*?(git([/\\](current|[\d.]+))?|msys\d*)(?<path>[/\\][^?]*))?",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex RewrittenPath { get; }

    /// <summary>Parses text such as <c>/products</c> or <c>POST /orders</c>.</summary>
    /// <exception cref="DistributedApplicationException">The text is something else.</exception>
    public static DrillRequest Parse(string text, string? json = null) => MethodAndPath.Match(text.Trim()) is { Success: true } match
        ? new(match.Groups["method"].Success ? match.Groups["method"].Value.ToUpperInvariant() : "GET", match.Groups["target"].Value)
        {
            Headers = json is null ? [] : [new("Content-Type", "application/json")],
            Body = json,
        }
        : throw new DistributedApplicationException($"'{text.Split('?')[0]}' isn't a request. {GetAdvice(text.Trim())}");

    public string? GetHeader(string name) => Headers.FirstOrDefault(one => one.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;

    public bool HasHeader(string name, string prefix) => GetHeader(name)?.StartsWith(prefix, StringComparison.OrdinalIgnoreCase) == true;

    private static string GetAdvice(string text) => RewrittenPath.Match(text) is { Success: true, Groups: var parts }
        ? "Git Bash rewrites an argument that starts with a slash to a Windows path. Put the method first, as in "
            + $"\"GET {(parts["path"].Success ? parts["path"].Value.Replace('\\', '/') : "/products")}\", or set MSYS_NO_PATHCONV=1."
        : "Specify a path, or a method and a path, as in 'POST /orders'.";
}
