using RedisTopologies.Hosting.Drills.Discovery;

namespace RedisTopologies.Hosting.Drills.Caches;

/// <summary>Creates variants of a GET request that differ each time that they're sent, and may therefore miss a cache.</summary>
internal static class UniqueRequests
{
    private const string Text = "{{$guid}}";

    /// <summary>A number that rarely repeats during a drill. It's small, because the app may use it as an amount.</summary>
    private const string Number = "{{$randomInt 1000 30000}}";

    /// <summary>Returns the variants in the order in which to try them, each with a phrase for its label.</summary>
    /// <param name="request">The request.</param>
    /// <param name="route">Its path with the parameters in braces, or null if they're unknown.</param>
    public static IEnumerable<(string Kind, DrillRequest Request)> Create(DrillRequest request, string? route)
    {
        var (path, query) = (Targets.GetPath(request.Target), request.Target.Split('?', 2).ElementAtOrDefault(1)?.Split('&') ?? []);
        DrillRequest With(string newPath, IEnumerable<string> pairs) =>
            request with { Target = $"{newPath}?{string.Join('&', pairs)}".TrimEnd('?') };
        yield return ("unique query", With(path, query.Append($"drill={Text}")));

        var segments = path.Split('/');
        var index = route is null
            ? Array.FindLastIndex(segments, Targets.IsId)
            : Array.FindLastIndex(route.Split('/'), segment => segment is ['{', .., '}']);
        if (index >= 0 && index < segments.Length)
        {
            segments[index] = Vary(segments[index]);
            yield return ("unique route value", With(string.Join('/', segments), query));
        }

        // A number in a query is often an amount, such as a page size.
        string[] varied =
        [
            .. query.Select(pair => pair.Split('=', 2) is [var name, var value]
                && !name.Contains("version", StringComparison.OrdinalIgnoreCase)
                && (Vary(value) == Text || name is "page" || name.EndsWith("id", StringComparison.OrdinalIgnoreCase))
                    ? $"{name}={Vary(value)}"
                    : pair),
        ];
        if (!varied.SequenceEqual(query))
        {
            yield return ("unique query value", With(path, varied));
        }
    }

    private static string Vary(string value) => value.All(char.IsAsciiDigit) ? Number : Text;
}
