using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that the app has as many subscriptions as before the fault.</summary>
internal static class SubscriptionCheck
{
    private static readonly DrillCause Duplicated = new(
        "duplicated-subscription",
        "The app subscribes again without ending its earlier subscription, so it handles messages more than once.",
        "Subscribe only once if the client restores subscriptions itself. Otherwise, close the old subscriber when you create a new one.");

    public static IEnumerable<CheckResult> Run(Trial trial) => [.. CheckLost(trial), .. CheckDuplicated(trial), .. WarnOfUnused(trial)];

    public static bool IsAnyLost(Trial trial) => CheckLost(trial).Any(result => result.Status == CheckStatus.Fail);

    /// <summary>Returns the subscriptions that a restarted app makes only on first use, and that can therefore be missing.</summary>
    private static IEnumerable<Signal> GetUnused(Trial trial) => trial.Phase.RestartsApps ? trial.Baseline.OnDemand : [];

    private static IEnumerable<CheckResult> WarnOfUnused(Trial trial) =>
        from signal in GetUnused(trial)
        where !trial.Recent.Has(signal)
        let text = $"{trial.App.Name}: SignalR subscribes on first use, so {trial.Phase.Scenario} didn't check its subscriptions. "
            + "To check them, list a request that sends a message to the hub's clients."
        select CheckResult.Warning("unused subscriptions", text);

    // If the number of subscriptions varies without a fault, one is enough.
    private static IEnumerable<CheckResult> CheckLost(Trial trial) =>
        from one in trial.Baseline.Subscriptions.ExceptBy(GetUnused(trial), one => one.Key)
        let expected = one.Value.Min == one.Value.Max ? one.Value.Min : 1
        let counts = trial.Baseline.GetSeries(one.Key, trial.After).Waiting
        let text = $"It hasn't restored {one.Key}{(expected > 1 ? $": it has {counts.LastOrDefault()} of {expected}" : null)}."
        select trial.CheckState($"{one.Key}", text, counts.Select(count => count < expected)) with
        {
            Cause = trial.Phase.RestartsApps
                ? KnownCauses.GivesUpAtStartup(trial.App.Profile, isSubscriptionLost: true)
                : KnownCauses.LostSubscription(trial.App.Profile),
            Needs = Confirmation.Control,
        };

    private static IEnumerable<CheckResult> CheckDuplicated(Trial trial) =>
        from one in trial.Baseline.Subscriptions
        where one.Value.Min == one.Value.Max && trial.Recent.Has(one.Key)
        let counts = trial.Baseline.GetSeries(one.Key, trial.After).Waiting
        let text = $"It has {counts.LastOrDefault()} subscriptions to {one.Key.Pattern} instead of {one.Value.Max}."
        select trial.CheckState($"copies of {one.Key}", text, counts.Select(count => count > one.Value.Max)) with { Cause = Duplicated };
}
