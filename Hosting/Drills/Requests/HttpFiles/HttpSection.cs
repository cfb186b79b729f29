using System.Text.RegularExpressions;

namespace RedisTopologies.Hosting.Drills.Requests.HttpFiles;

/// <summary>Holds the syntax of the text between two <c>###</c> lines. Its variables haven't been replaced.</summary>
internal sealed partial class HttpSection
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking | RegexOptions.IgnoreCase;

    private readonly List<string> _script = [];
    private Part _part;
    private bool _isInScript;

    private enum Part
    {
        Preamble,
        Headers,
        Body,
        Ignored,
    }

    /// <summary>Gets the number of the request line, or 0 if the section has no request.</summary>
    public int Line { get; private set; }

    public string Method { get; private set; } = "GET";

    public string? Url { get; private set; }

    /// <summary>Gets the reason why the request can't be read, or null.</summary>
    public string? Error { get; private set; }

    public List<(string Name, string Value)> Definitions { get; } = [];

    /// <summary>Gets the variables that are defined after the request line.</summary>
    public List<(string Name, string Value)> LaterDefinitions { get; } = [];

    public List<(string Name, string Value)> Directives { get; } = [];

    public List<(string Name, string Value)> Headers { get; } = [];

    public List<string> Body { get; } = [];

    public bool HasScript => _script.Count > 0;

    /// <summary>Gets the name by which variables refer to the request.</summary>
    public string Id => GetDirective("name") ?? $"line{Line}";

    /// <summary>Gets the variables that a Rider script copies from the response, as references to that response.</summary>
    public IEnumerable<(string Name, string Value)> Captures => _script.SelectMany(line => Capture.Matches(line)).Select(match => (
        match.Groups["name"].Value,
        "{{" + Id + (match.Groups["header"].Success ? $".response.headers.{match.Groups["header"]}"
            : match.Groups["path"].Length > 0 ? $".response.body.${match.Groups["path"].Value.Replace('"', '\'')}"
            : ".response.body.*") + "}}"));

    [GeneratedRegex(@"^@(?<name>[^\s=]+)\s*=\s*(?<value>.*)$", Options)]
    private static partial Regex Definition { get; }

    [GeneratedRegex(@"^(#+|//+)\s*@(?<name>[\w-]+)((\s*=\s*|\s+)(?<value>.*))?$", Options)]
    private static partial Regex Directive { get; }

    [GeneratedRegex(@"^((?<method>[a-z]+)\s+)?(?<url>(/|\{\{|\w+://|localhost|[\w.-]+:\d|[\w-]+\.\w).*?)(\s+HTTP/[\d.]+)?$", Options)]
    private static partial Regex RequestLine { get; }

    [GeneratedRegex(@"^(?<name>[\w!#$%&'*+.^`|~-]+|\{\{[^{}]+\}\})\s*:\s*(?<value>.*)$", Options)]
    private static partial Regex Header { get; }

    [GeneratedRegex(@"^([<>]\s*\{%|>\s+\S+\.js$|(>>!?|<>)\s+\S+$)", Options)]
    private static partial Regex Script { get; }

    [GeneratedRegex(
        """client\.global\.set\(\s*["'](?<name>[\w.-]+)["']\s*,\s*response\."""
        + """(body(?<path>[\w.\[\]"'-]*)|headers\.valueOf\(["'](?<header>[\w-]+)["']\))\s*\)""",
        Options)]
    private static partial Regex Capture { get; }

    public static List<HttpSection> Split(string text)
    {
        List<HttpSection> sections = [new()];
        foreach (var (index, line) in text.TrimStart('\uFEFF').Replace("\r\n", "\n", StringComparison.Ordinal).Split('\n', '\r').Index())
        {
            if (line.StartsWith("###", StringComparison.Ordinal))
            {
                sections.Add(new());
            }
            else
            {
                sections[^1].Add(line, index + 1);
            }
        }

        return sections;
    }

    /// <summary>Returns the argument of a directive, which can be empty, or null if the request doesn't have the directive.</summary>
    public string? GetDirective(string name) => GetDirectives(name).LastOrDefault();

    public IEnumerable<string> GetDirectives(string name) =>
        Directives.Where(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Select(one => one.Value);

    private static bool TryAdd(List<(string Name, string Value)> pairs, Match match)
    {
        if (match.Success)
        {
            pairs.Add((match.Groups["name"].Value, match.Groups["value"].Value));
        }

        return match.Success;
    }

    private void Add(string line, int number)
    {
        var text = line.Trim();
        if (text is ['#', ..] or ['/', '/', ..])
        {
            TryAdd(Directives, Directive.Match(text));
        }
        else if (_isInScript || (text is ['<' or '>', ..] && Script.IsMatch(text)))
        {
            _isInScript = (_isInScript || text.Contains("{%", StringComparison.Ordinal)) && !text.Contains("%}", StringComparison.Ordinal);
            Error ??= _part == Part.Preamble ? "scripts that run before a request aren't supported" : null;
            _script.Add(text);
        }
        else if (!TryAdd(_part == Part.Preamble ? Definitions : LaterDefinitions, Definition.Match(text)))
        {
            switch (_part)
            {
                case Part.Preamble when text.StartsWith("HTTP/", StringComparison.Ordinal):
                    // The section is a sample response.
                    _part = Part.Ignored;
                    break;
                case Part.Preamble when text.Length > 0:
                    (Line, _part) = (number, Part.Headers);
                    ReadRequestLine(text);
                    break;
                case Part.Headers:
                    ReadHeader(text, number);
                    break;
                case Part.Body:
                    Body.Add(line);
                    break;
            }
        }
    }

    private void ReadRequestLine(string text)
    {
        var match = RequestLine.Match(text);
        Method = match.Groups["method"].Success ? match.Groups["method"].Value.ToUpperInvariant() : "GET";
        Url = match.Success && Method != "CURL" ? match.Groups["url"].Value : null;
        Error ??= Url is null ? "expected a request, such as 'GET {{host}}/products'"
            : DrillRequest.Methods.Split('|').Contains(Method) ? null
            : "its method isn't supported";
    }

    private void ReadHeader(string text, int number)
    {
        if (text.Length == 0)
        {
            _part = Part.Body;
        }
        else if (Headers.Count == 0 && Url is { Length: < HttpFile.MaxUrlLength } && (text[0] is '?' or '&' or '/' || Url[^1] is '?' or '&')
            && !Header.IsMatch(text.Replace('&', '?')))
        {
            Url += text.Split(" HTTP/")[0];
        }
        else if (!TryAdd(Headers, Header.Match(text)))
        {
            Error ??= $"expected a header in line {number}, or an empty line before the body";
        }
    }
}
