using System.Text.RegularExpressions;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace RedisTopologies.Hosting.Drills.Requests.HttpFiles;

/// <summary>Refers to a part of a named request or of its response, as in <c>{{login.response.body.$.token}}</c>.</summary>
/// <param name="Request">The name of the request.</param>
/// <param name="IsResponse">Whether the value is in the response.</param>
/// <param name="IsHeader">Whether the value is a header.</param>
/// <param name="Path">The name of the header, a JSONPath, or <c>*</c> for the whole body.</param>
internal sealed partial record RequestVariable(string Request, bool IsResponse, bool IsHeader, string Path)
{
    /// <summary>Limits the regular expressions in JSONPath filters to the interval between requests.</summary>
    private static readonly JsonSelectSettings Settings = new() { RegexMatchTimeout = TimeSpan.FromSeconds(1) };

    /// <summary>Gets a value indicating whether the path can be evaluated. XPath isn't supported.</summary>
    public bool IsValid => IsHeader || (Path[0] != '/' && !Path.StartsWith("asXml.", StringComparison.Ordinal) && TrySelect("{}", out _));

    [GeneratedRegex(
        @"^(?<name>[^.$][^.]*)\.(request|(?<response>response))\.(body|(?<header>headers))(\.(asJson\.)?(?<path>.+)|(?<path>\[.+))?$",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex Syntax { get; }

    public static RequestVariable? Parse(Placeholder variable) => Syntax.Match(variable.Expression) is { Success: true, Groups: var parts }
        ? new(parts["name"].Value, parts["response"].Success, parts["header"].Success, parts["path"].Success ? parts["path"].Value : "*")
        : null;

    public static IEnumerable<RequestVariable> FindAll(string text) => Placeholder.FindAll(text).Select(Parse).OfType<RequestVariable>();

    /// <summary>Returns the value in a message, or null if the message doesn't have it.</summary>
    public string? Select(IEnumerable<KeyValuePair<string, string>> headers, string? body) =>
        IsHeader ? headers.FirstOrDefault(header => header.Key.Equals(Path, StringComparison.OrdinalIgnoreCase)).Value
        : Path == "*" || body is null ? body
        : !TrySelect(body, out var token) || token is null or { Type: JTokenType.Null } ? null
        : token.Type == JTokenType.String ? (string?)token
        : token.ToString(Formatting.None, []);

    private bool TrySelect(string json, out JToken? token)
    {
        try
        {
            using var reader = new JsonTextReader(new StringReader(json)) { DateParseHandling = DateParseHandling.None };
            token = JToken.Load(reader).SelectTokens(Path.Replace(".[", "[", StringComparison.Ordinal), Settings).FirstOrDefault();
            return true;
        }
        catch (Exception failure) when (failure is JsonException or SystemException)
        {
            // The JSONPath parser also throws exceptions such as IndexOutOfRangeException for an invalid path.
            token = null;
            return false;
        }
    }
}
