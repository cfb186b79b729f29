namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Describes how a request behaves when nothing fails.</summary>
/// <param name="Statuses">The statuses that it has returned.</param>
/// <param name="SlowAfter">The duration above which it counts as slow.</param>
internal sealed record RequestBaseline(IReadOnlySet<string> Statuses, TimeSpan SlowAfter)
{
    public bool IsAbnormal(RequestResult result) =>
        result.Duration > SlowAfter || (result.Status is { } status and not ['2', _, _] && !Statuses.Contains(status));
}

/// <summary>Describes what an app does when nothing fails.</summary>
internal sealed record Baseline
{
    /// <summary>The number of equal parts of the baseline. A signal recurs if it appears in each of them.</summary>
    private const int Parts = 3;

    /// <summary>The factor by which a request must exceed its median duration to be slow.</summary>
    private const int SlowFactor = 10;

    /// <summary>The duration up to which no request is slow. It allows for pauses on a busy machine.</summary>
    private static readonly TimeSpan MinSlow = TimeSpan.FromSeconds(2);

    /// <summary>Gets the recurring commands and messages, each with the longest time between two of its samples.</summary>
    public required IReadOnlyDictionary<Signal, TimeSpan> Recurring { get; init; }

    /// <summary>Gets the subscriptions that lasted throughout, each with its count, or 1 if the count varied.</summary>
    public required IReadOnlyDictionary<Signal, int> Subscriptions { get; init; }

    /// <summary>Gets the requests that succeeded regularly, keyed by label.</summary>
    public required IReadOnlyDictionary<string, RequestBaseline> Requests { get; init; }

    /// <summary>Gets the last status of each request that didn't succeed regularly, keyed by label.</summary>
    public required IReadOnlyDictionary<string, string> FailingRequests { get; init; }

    /// <summary>Gets every signal that appeared at least once.</summary>
    public required IReadOnlySet<Signal> Seen { get; init; }

    /// <summary>Gets the error codes and logged errors that appeared without a fault.</summary>
    public required IReadOnlySet<string> Errors { get; init; }

    /// <summary>Gets a value indicating whether any request got a response, even an error.</summary>
    public required bool HasResponded { get; init; }

    public required bool IsHealthy { get; init; }

    public required bool IsRunning { get; init; }

    /// <summary>Gets a value indicating whether the app has any Redis activity that can show a recovery.</summary>
    public bool WatchesRedis => Recurring.Count + Subscriptions.Count > 0;

    public bool WatchesWrites => Recurring.Keys.Any(signal => signal.IsStored);

    public IEnumerable<string> Watched =>
        Recurring.Keys.Concat(Subscriptions.Keys).Select(signal => $"{signal}").Order(StringComparer.Ordinal).Concat(Requests.Keys);

    /// <summary>Creates a baseline from evenly spaced samples.</summary>
    public static Baseline Create(IReadOnlyList<AppSample> samples)
    {
        bool Recurs(IEnumerable<int> indexes) => indexes.Select(index => index * Parts / samples.Count).Distinct().Count() == Parts;

        var sightings = samples.SelectMany((sample, index) => sample.Succeeded.Select(signal => (signal, index)))
            .ToLookup(one => one.signal, one => one.index);
        var recurring = sightings.Where(indexes => Recurs(indexes) || IsPeriodic([.. indexes], samples.Count)).ToArray();

        // The signal for all keys is needed only if the keys vary too much for any one pattern to recur.
        var specific = recurring.Where(one => one.Key.Pattern is not null).Select(one => one.Key.Command).ToHashSet(StringComparer.Ordinal);
        var requests = samples.SelectMany((sample, index) => sample.Requests.Select(result => (result, index)))
            .Where(one => one.result.Status is not null)
            .ToLookup(results => results.result.Request, StringComparer.Ordinal)
            .ToLookup(results => Recurs(results.Where(one => one.result.IsSuccess).Select(one => one.index)));
        return new()
        {
            Recurring = recurring.Where(one => one.Key.Pattern is not null || !specific.Contains(one.Key.Command)).ToDictionary(
                one => one.Key, one => one.Zip(one.Skip(1), (earlier, later) => samples[later].Time - samples[earlier].Time).Max()),
            Subscriptions = samples.SelectMany(sample => sample.Subscriptions).GroupBy(one => one.Key, one => one.Value)
                .Where(counts => counts.Count() == samples.Count)
                .ToDictionary(counts => counts.Key, counts => counts.Min() == counts.Max() ? counts.Min() : 1),
            Requests = requests[true].ToDictionary(
                results => results.Key, results => Describe([.. results.Select(one => one.result)]), StringComparer.Ordinal),
            FailingRequests = requests[false].ToDictionary(
                results => results.Key, results => results.MinBy(one => one.result.IsSuccess).result.Status!, StringComparer.Ordinal),
            Seen = samples.SelectMany(sample => sample.Succeeded.Concat(sample.Subscriptions.Keys)).ToHashSet(),
            Errors = samples.SelectMany(sample => sample.Errors.Keys.Concat(sample.LoggedErrors)).ToHashSet(StringComparer.Ordinal),
            HasResponded = samples.Any(sample => sample.Requests.Any(result => result.IsResponse)),
            IsHealthy = samples.All(sample => !sample.IsUnhealthy),
            IsRunning = samples[^1].IsRunning,
        };
    }

    /// <summary>Returns a copy that watches only the commands that also recur in another baseline.</summary>
    public Baseline Intersect(Baseline other) =>
        this with { Recurring = Recurring.Where(one => other.Recurring.ContainsKey(one.Key)).ToDictionary() };

    /// <summary>Determines whether sightings are too far apart to appear in each part, but may continue at the same pace.</summary>
    private static bool IsPeriodic(int[] indexes, int count) =>
        indexes.Zip(indexes.Skip(1), (earlier, later) => later - earlier).Append(0).Max() is var gap
        && gap >= count / (Parts + 1) && gap > 0 && indexes[0] <= gap && count - indexes[^1] <= gap + 1;

    private static RequestBaseline Describe(RequestResult[] results)
    {
        TimeSpan[] durations = [.. results.Select(result => result.Duration).Order()];
        return new(
            results.Select(result => result.Status!).ToHashSet(StringComparer.Ordinal),
            new[] { MinSlow, durations[durations.Length / 2] * SlowFactor, durations[^1] * 2 }.Max());
    }
}
