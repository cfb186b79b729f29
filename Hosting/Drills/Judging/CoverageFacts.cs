using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Holds what the coverage check has found out before the baseline.</summary>
internal sealed record CoverageFacts
{
    /// <summary>The maximum number of requests that one sentence names.</summary>
    private const int MaxNamed = 6;

    /// <summary>Gets the requests that the drill sends, and the discovered ones that didn't succeed.</summary>
    public IReadOnlyList<RequestReach> Requests { get; init; } = [];

    /// <summary>Gets a value indicating whether an app or one of its front ends has an HTTP endpoint.</summary>
    public bool HasSites { get; init; }

    public bool HasDiscovered { get; init; }

    /// <summary>Gets the names of the discovered requests that the user has neither allowed nor denied.</summary>
    public IReadOnlyList<string> Unconfirmed { get; init; } = [];

    /// <summary>Gets the path of the file that says which requests are allowed.</summary>
    public string? AnswerPath { get; init; }

    /// <summary>Gets the number of forms and write operations that were found, but not sent.</summary>
    public int Writes { get; init; }

    /// <summary>Gets the path of the file with the discovered requests, or null if there is none.</summary>
    public string? SavedPath { get; init; }

    /// <summary>Gets the name of each app's library with an in-memory tier, or null if it has none.</summary>
    public Dictionary<string, string?> LocalCaches { get; init; } = [];

    /// <summary>Gets a value indicating whether the drill runs on a copy of the data.</summary>
    public bool IsCopy { get; init; }

    /// <summary>Gets sentences that say how far the discovery went.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    public bool Has(ReachKind kind) => Requests.Any(request => request.Kind == kind);

    /// <summary>Returns a sentence for each group of requests that behave alike, followed by the notes.</summary>
    public IEnumerable<string> Describe() => Requests.OrderByDescending(request => request.Kind)
        .GroupBy(request => $"{request.App}, {Describe(request)}", request => request.Label)
        .Select(same => $"{same.Key}: {Join(same)}")
        .Concat(Notes).Concat(SavedPath is null ? [] : [$"The requests and suggestions are saved in {SavedPath}"]);

    public static string Join(IEnumerable<string> names) =>
        string.Join(", ", names.Take(MaxNamed)) + (names.Count() > MaxNamed ? $", and {names.Count() - MaxNamed} more" : null);

    private static string Describe(RequestReach request)
    {
        var others = request.Signals.Select(one => one.App).Except([request.App]).Order(StringComparer.Ordinal).ToList();
        var through = others.Count > 0 ? $" through {string.Join(" and ", others)}" : null;
        return request.Kind switch
        {
            ReachKind.Writes => $"writes to Redis{through}",
            ReachKind.Reads => $"reads from Redis{through}",
            ReachKind.Once => $"reached Redis{through} only once",
            ReachKind.None => "doesn't reach Redis",
            ReachKind.NeedsLogin => "needs a login",
            ReachKind.Fails => request.Status is [_, _, _] ? $"returns {request.Status}" : $"{request.Status}",
            _ => "wasn't measured in time",
        };
    }
}
