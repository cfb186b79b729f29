using RedisTopologies.Hosting.Drills.Baselines;
using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Describes which of an app's work a drill watches, and warns about the rest.</summary>
internal static class Coverage
{
    /// <summary>The maximum number of signals in each list of a report, and in a warning.</summary>
    private static readonly (int List, int Warning) MaxListed = (20, 8);

    public static DrillResourceInfo Describe(AppTimeline app, Baseline? baseline) => new(
        app.Name,
        [.. app.Profile.Clients.Select(client => $"{client}")],
        baseline is null ? [] : [.. GetWatched(baseline).Take(MaxListed.List), .. baseline.Requests.Keys])
    {
        Unwatched = baseline is null ? [] : [.. GetUnwatched(app, baseline).Take(MaxListed.List)],
        Costs = [.. app.Costs],
    };

    public static IEnumerable<string> GetWarnings(AppTimeline app, Baseline baseline)
    {
        foreach (var (request, status) in baseline.FailingRequests)
        {
            yield return $"{app.Name}: {request} isn't judged, because it doesn't succeed without a fault ({status}).";
        }

        if (!baseline.IsHealthy)
        {
            yield return $"The health of {app.Name} isn't judged, because its health check fails without a fault.";
        }

        if (baseline.Work.Where(one => one.Key.IsStored && one.Value.IsInfrequent).ToArray() is [_, ..] infrequent)
        {
            yield return $"This work of {app.Name} is watched, but is so infrequent that it may not have run during each fault: "
                + $"{Join([.. infrequent.Select(one => $"{one.Key}")])}.";
        }

        if (GetUnwatched(app, baseline) is [_, ..] unwatched)
        {
            yield return $"This work of {app.Name} was seen but not watched, because it didn't recur regularly: {Join(unwatched)}"
                + $". To watch a scheduled job, set {nameof(DrillOptions)}.{nameof(DrillOptions.Baseline)} or --baseline to more than "
                + "twice its interval.";
        }
    }

    private static string Join(string[] signals) =>
        string.Join(", ", signals.Take(MaxListed.Warning)) + (signals.Length > MaxListed.Warning ? " and more" : null);

    private static string[] GetWatched(Baseline baseline) => [.. baseline.Watched.Select(one => $"{one}").Order(StringComparer.Ordinal)];

    /// <summary>Determines whether a signal is probably the resilience package deleting entries that it couldn't write.</summary>
    private static bool IsRepair(AppTimeline app, Baseline baseline, Signal signal) =>
        signal.IsDeletion && app.Profile.Features.HasFlag(AppFeatures.Resilience) && !baseline.First.Has(signal);

    private static string[] GetUnwatched(AppTimeline app, Baseline baseline) =>
    [
        .. from signal in app.Signals.Except(baseline.Watched)
           where (signal.IsWork || signal.Kind == SignalKind.Subscription) && signal.Pattern is not null
           where !baseline.Work.ContainsKey(signal with { Pattern = null }) && !IsRepair(app, baseline, signal)
           orderby baseline.First.Has(signal) descending, signal.IsStored descending
           select $"{signal}",
    ];
}
