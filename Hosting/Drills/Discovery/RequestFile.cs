namespace RedisTopologies.Hosting.Drills.Discovery;

/// <summary>Writes discovered requests and suggestions as an <c>.http</c> file, without anything that may be secret.</summary>
internal static class RequestFile
{
    public static string Write(string redis, IReadOnlyList<(Site Site, DrillRequest Request)> requests, Suggestion[] suggestions)
    {
        string[] lines =
        [
            $"# Requests that reach {redis}. Copy this file to your solution, edit it, and pass it to a drill with --requests.",
            "# To use a suggestion, remove the // from its lines. A drill then sends it every second, and its effects are real.",
            "# Keep secrets out of this file. For example, the environment variable DRILL_VAR_PASSWORD sets the variable password.",
            .. requests.Select(one => one.Site).Union(suggestions.Select(one => one.Site))
                .Select(site => $"@{GetVariable(site)} = {site.Origin}"),
            .. requests.SelectMany(one => GetLines(one.Site, one.Request).Prepend("\n###")),
            .. suggestions.OrderBy(one => !one.IsSignIn)
                .SelectMany(one => GetLines(one).Select(line => $"// {line}".TrimEnd()).Prepend($"\n###\n# {one.Reason}")),
        ];

        // Each hidden value gets its own variable, so that a drill asks for it by name.
        var parts = (string.Join('\n', lines) + '\n').Split(Targets.Hidden);
        return string.Concat(parts.Select((part, index) => index == 0 ? part : $"{{{{value{index}}}}}{part}"));
    }

    private static string GetVariable(Site site) => site.Name.Replace('-', '_');

    private static string[] GetLines(Site site, DrillRequest request) =>
        [$"# @resource {site.Name}", $"{request.Method} {{{{{GetVariable(site)}}}}}{Targets.Redact(request.Target)}"];

    private static string[] GetLines(Suggestion one) =>
    [
        .. one.Form is var (page, number) ? [.. GetLines(one.Site, new("GET", page)), "###", $"# @form {number}"] : Array.Empty<string>(),
        .. GetLines(one.Site, one.Request),
        .. one.Request.Body is { Length: > 0 } body
            ? [$"Content-Type: application/{(one.Form is null ? "json" : "x-www-form-urlencoded")}", string.Empty, body]
            : Array.Empty<string>(),
    ];
}
