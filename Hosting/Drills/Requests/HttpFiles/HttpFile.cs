using System.Text.RegularExpressions;

namespace RedisTopologies.Hosting.Drills.Requests.HttpFiles;

/// <summary>Reads the <c>.http</c> files of Visual Studio, REST Client for Visual Studio Code, and Rider.</summary>
/// <remarks>Messages name a line but don't quote it, because these files often contain tokens.</remarks>
internal sealed partial class HttpFile
{
    /// <summary>The maximum size of a file in bytes, and the maximum length of a URL, header or body after variable substitution.</summary>
    public const int MaxLength = 1024 * 1024;

    /// <summary>The length up to which a URL can continue on another line. Servers reject much shorter URLs.</summary>
    public const int MaxUrlLength = 32 * 1024;

    /// <summary>The maximum number of problems in one message.</summary>
    public const int MaxListed = 5;

    /// <summary>The maximum number of requests in a file, including skipped ones. It bounds the time to order them.</summary>
    private const int MaxRequests = 500;

    private readonly string _name;
    private readonly HttpEnvironment _environment;
    private readonly FileVariables _variables;
    private readonly List<FileRequest> _requests = [];

    /// <summary>Initializes a new instance from the name and the contents of a file.</summary>
    /// <exception cref="DistributedApplicationException">The file has no request, or too many.</exception>
    public HttpFile(string name, string text, HttpEnvironment environment)
    {
        (_name, _environment, _variables) = (name, environment, new(environment));
        var sections = HttpSection.Split(text);
        if (sections.Count(section => section.Line > 0) is var count and (0 or > MaxRequests))
        {
            throw new DistributedApplicationException(
                count == 0 ? $"{name} contains no request." : $"{name} has over {MaxRequests} requests. Keep only those that use Redis.");
        }

        // A variable can be used before its definition. A later definition of the same name applies from there on.
        _variables.Define(sections.SelectMany(section => section.Definitions.Concat(section.LaterDefinitions)).Reverse());
        foreach (var section in sections)
        {
            _variables.Define(section.Definitions);
            if (section.Line > 0)
            {
                _requests.Add(Read(section));
            }

            _variables.Define(section.LaterDefinitions.Concat(section.Captures));
        }

        _requests.ForEach(Link);
    }

    /// <summary>Gets all requests in the order of the file, including those that are skipped.</summary>
    public IReadOnlyList<FileRequest> Requests => _requests;

    /// <summary>Matches the scheme and the host of a URL. A leading undefined variable is treated as the host.</summary>
    [GeneratedRegex(
        @"^((?<scheme>\w+)://)?(?<host>\{\{[^{}]*\}\}[^/?]*|[^/?]+)?", RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex Origin { get; }

    public static bool IsLocal(Uri url) =>
        url.IsLoopback || url.Host == "0.0.0.0" || url.Host.EndsWith(".localhost", StringComparison.Ordinal);

    /// <summary>Returns the requests that can be sent, each after its dependencies, and marks the others as skipped.</summary>
    public List<FileRequest> GetUsable()
    {
        var (ordered, visited) = (new List<FileRequest>(), new HashSet<FileRequest>());
        void Visit(FileRequest request)
        {
            if (!visited.Add(request))
            {
                return;
            }

            foreach (var other in request.Dependencies)
            {
                Visit(other);
                request.Error ??= other.Error is not null ? $"it depends on {other.Title} in line {other.Line}, which is skipped"
                    : ordered.Contains(other) ? null
                    : "it depends on its own response";
            }

            if (request.Error is null)
            {
                ordered.Add(request);
            }
        }

        _requests.ForEach(Visit);
        return ordered;
    }

    /// <summary>Warns about the requests that are skipped, and the scripts that aren't run.</summary>
    /// <exception cref="DistributedApplicationException">Every request is skipped.</exception>
    public void Report(Action<string> warn)
    {
        string Locate(FileRequest request) => $"{_name}, line {request.Line}: {request.Title}";
        var skipped = _requests.Where(one => one.Error is not null).GroupBy(one => one.Error).Select(same =>
            $"{Locate(same.First())} is skipped: {same.Key}."
            + (same.Skip(1).Any() ? " The same applies to " : null)
            + string.Join(", ", same.Skip(1).Select(one => $"{one.Title} in line {one.Line}"))
            + (same.Skip(1).Any() ? "." : null)).ToList();
        if (_requests.TrueForAll(one => one.Error is not null))
        {
            throw new DistributedApplicationException(
                string.Join(Environment.NewLine, skipped.Take(MaxListed).Prepend($"{_name} has no request that a drill can send.")));
        }

        skipped.ForEach(warn);
        _requests.FindAll(one => one is { Error: null, HasScript: true })
            .ForEach(one => warn($"{Locate(one)} is sent, but its script isn't run. To check the response, use '# @expect'."));
    }

    private static Uri? ParseHost(Match origin) =>
        Uri.TryCreate($"http://{origin.Groups["host"]}", UriKind.Absolute, out var url) ? url : null;

    private static bool IsRemote(Match origin) => origin.Groups["host"] is { Success: true, Value: var host }
        && !host.Contains("{{", StringComparison.Ordinal) && !(ParseHost(origin) is { } url && IsLocal(url));

    private FileRequest Read(HttpSection section)
    {
        var url = section.Url ?? "/";
        var result = new FileRequest(section, new(section.Method, "/") { Template = $"/{url[Origin.Match(url).Length..].TrimStart('/')}" });
        try
        {
            ReadUrl(result, url);
            var headers = section.Headers.ConvertAll(
                header => KeyValuePair.Create(_variables.Resolve(header.Name), _variables.Resolve(header.Value)));
            var request = result.Request with { Headers = headers };
            result.Request = HttpBody.AddTo(request, section, _variables, _environment.Directory);
            result.Expected = [.. section.GetDirectives("expect").Select(_variables.Resolve)];
            result.Error ??= request.GetHeader("Authorization")?.ToUpperInvariant().Split(' ') is ["DIGEST" or "AWS" or "COGNITO", _, _, ..]
                ? "its authentication scheme isn't supported"
                : result.Expected.Contains(string.Empty) ? "'# @expect' needs the text that the response must contain" : null;
        }
        catch (UnusableRequestException failure)
        {
            result.Error ??= failure.Message;
        }

        return result;
    }

    private void ReadUrl(FileRequest result, string template)
    {
        var url = _variables.Expand(template);
        var origin = Origin.Match(url);

        // A host that comes from an environment that the user didn't select stands for the app, wherever it is.
        result.IsRemote = result.Resource is null && IsRemote(Origin.Match(_variables.Expand(template, _environment.IsExplicit)));
        if (result.IsRemote || origin.Groups["scheme"].Value.ToLowerInvariant() is not ("" or "http" or "https"))
        {
            throw new UnusableRequestException(result.IsRemote
                ? "it's for another machine. To send it to one of the application's resources, add '# @resource NAME'"
                : "only HTTP and HTTPS are supported");
        }

        result.Port = ParseHost(origin) is { IsDefaultPort: false } host && IsLocal(host) ? host.Port : null;
        if (url.StartsWith("{{", StringComparison.Ordinal) && RequestVariable.FindAll(origin.Value).Any())
        {
            result.Request = result.Request with { Target = _variables.Resolve(url), Template = template };
            return;
        }

        var target = _variables.Resolve(url[origin.Length..]);
        result.Request = result.Request with { Target = target.StartsWith('/') ? target : $"/{target}" };
    }

    private void Link(FileRequest request)
    {
        if (request.Form is not null)
        {
            request.Page = _requests.FindLast(other => other.Line < request.Line);
            request.Error ??= request.Page is null || request.Request.Method != "POST"
                ? "'# @form' applies to a POST that follows the request for the form's page"
                : null;
        }

        foreach (var name in request.Request.Texts.Concat(request.Expected).SelectMany(RequestVariable.FindAll).Select(one => one.Request))
        {
            var candidates = _requests.FindAll(one => one.Id == name);
            if ((candidates.FindLast(one => one.Line < request.Line) ?? candidates.FirstOrDefault()) is { } named)
            {
                request.References[name] = named;
            }
            else
            {
                request.Error ??= $"no request in the file has '# @name {name}'";
            }
        }
    }
}
