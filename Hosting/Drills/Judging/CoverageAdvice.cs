using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Drills.Advice;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Decides from the baseline whether a drill can reach a verdict, and says how to cover what's missing.</summary>
internal sealed partial class CoverageAdvice(Judge judge, CoverageFacts facts, DrillOptions options, IReadOnlyList<DrillScenario> scenarios)
{
    private const int MaxPatterns = 6;

    /// <summary>Gets a value indicating whether the drill should look for requests because the baseline has no recurring work.</summary>
    public bool NeedsDiscovery => !HasOnlyFailures && (!WatchesRedis || (!WatchesWork && !options.HasTraffic));

    /// <summary>Gets the reason that the drill can't reach a verdict, as a clause, or null if it can.</summary>
    public string? Obstacle => BrokenJourneys.FirstOrDefault() is { } broken ? $"a journey fails without a fault: {broken}"
        : !WatchesRedis ? "there was nothing to watch"
        : options.HasBudget && Apps.All(app => app.Requests.Count == 0) ? "it has a budget, but no request to measure"
        : options.IsStandalone && HasOnlyFailures ? "none of its requests succeeds"
        : IsHidden ? "the apps only hold subscriptions, and no request reaches Redis regularly"
        : options.IsStandalone && WriteScenarios.Length == scenarios.Count
            && Apps.All(app => Obstacles.FindGap(judge, app, ScenarioTraits.AffectsOnlyWrites, options) is not null)
            ? "its scenarios affect only writes, and no app writes regularly"
        : null;

    /// <summary>Matches the parts of a pattern that a shell would change, or that would separate the items of a list.</summary>
    [GeneratedRegex(@"(^[/-]|[^\w:/.#-])+", RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex Untypable { get; }

    private IReadOnlyList<AppTimeline> Apps => judge.Timeline.Apps;

    private bool WatchesRedis => Apps.Any(app => judge.GetBaseline(app).WatchesRedis);

    private bool WatchesWork => Apps.Any(app => judge.GetBaseline(app).WatchesWork);

    /// <summary>Gets a value indicating whether every request fails or needs a login. It's false if there are no requests.</summary>
    private bool HasOnlyFailures => Apps.Any(app => app.Requests.Count > 0) && !Apps.Any(app => judge.GetBaseline(app).Requests.Keys
        .Except(facts.Requests.Where(one => one.App == app.Name && one.Kind == ReachKind.NeedsLogin).Select(one => one.Label)).Any());

    private DrillScenario[] WriteScenarios => [.. scenarios.Where(one => one.AffectsOnlyWrites)];

    /// <summary>Gets the sign-ins and expectations that fail in the baseline. A pass without them would mislead their author.</summary>
    private IEnumerable<string> BrokenJourneys =>
        from app in Apps
        let baseline = judge.GetBaseline(app)
        from label in app.Requests.Keys
        from result in baseline.First.GetRequests(label)
        where result.Status == RequestResult.Stale || (baseline.FailingRequests.ContainsKey(label)
            && result is { Status: RequestResult.LacksText } or { IsSkipped: true }
                or { LacksSession: true, Status: not RequestResult.NeedsLogin })
        select $"{label} {result.Status}";

    /// <summary>Gets a value indicating whether a login or a memory tier hides all use of Redis except for a backplane.</summary>
    private bool IsHidden => options.Discover != false && !WatchesWork && (facts.Has(ReachKind.NeedsLogin) || Apps.Any(HasHidingCache));

    /// <summary>Returns sentences that describe the gaps, followed by the steps that close them.</summary>
    public IEnumerable<string> Describe()
    {
        string[] gaps = [.. Apps.Where(app => app.UsesRedis).Select(DescribeGap).OfType<string>()];
        var isShort = gaps.Length > 0 || Obstacle is not null || !facts.Requests.Any(one => one.Kind >= ReachKind.Reads);
        return gaps.Concat(GetSteps(isShort).Select((step, index) =>
            $"{(Obstacle is null ? "To cover more" : index == 0 ? "Next step" : "Also")}: {step}"));
    }

    /// <summary>
    /// Extracts the suggested next step from a sentence that <see cref="Describe"/> returned, or returns null if the sentence has none.
    /// </summary>
    public static string? FindStep(string sentence) => sentence.Split(": ", 2) is ["To cover more" or "Next step", var step] ? step : null;

    private string? DescribeGap(AppTimeline app)
    {
        var baseline = judge.GetBaseline(app);
        var consequence = (options.IsStandalone && baseline.FailingRequests.Count == 0) || Obstacle is not null
            ? null
            : " Those results are inconclusive.";
        return !baseline.IsRunning ? $"{app.Name} isn't running. Check its console log."
            : !baseline.WatchesRedis && app.HasOnlyErrors ? $"{app.Name} returns only errors, so it has no verdict. Check its console log."
            : !baseline.WatchesRedis ? $"{app.Name} is idle, so no scenario covers it.{consequence}"
            : WriteScenarios.Length > 0 && Obstacles.FindGap(judge, app, ScenarioTraits.AffectsOnlyWrites, options) is not null
                ? $"{app.Name} doesn't write regularly, so it isn't covered in {string.Join(" or ", WriteScenarios.AsEnumerable())}."
                    + consequence
            : null;
    }

    private IEnumerable<string> GetSteps(bool isShort)
    {
        var file = facts.SavedPath is null ? "an .http file" : $"a copy of {facts.SavedPath}";
        foreach (var app in Apps.Where(app => judge.GetBaseline(app).FailingRequests.Keys
            .Except(facts.Requests.Where(one => one.Kind == ReachKind.NeedsLogin).Select(one => one.Label)).Any()))
        {
            yield return $"Correct or remove the requests to {app.Name} that fail without a fault, or check its console log.";
        }

        if (BrokenJourneys.Any(one => one.EndsWith(RequestResult.Stale, StringComparison.Ordinal)))
        {
            yield return "Invalidate the cached value when it's written, or remove the @expect if a delay is intended.";
        }

        if (BrokenJourneys.Any())
        {
            yield break;
        }

        if (GetCacheStep() is { } step)
        {
            yield return step;
        }

        if (facts.Unconfirmed.Count > 0)
        {
            yield return $"Add the requests that are safe to repeat under \"requests\" in {facts.AnswerPath}. These weren't sent: "
                + $"{CoverageFacts.Join(facts.Unconfirmed.Select(name => $"\"{name}\""))}.";
        }

        if (isShort && facts.Requests.FirstOrDefault(one => one is { Kind: ReachKind.Fails, Status: "400" }) is { } rejected)
        {
            yield return $"{rejected.Label} returns 400. List it with the parameters that it needs, as in --requests "
                + $"\"{rejected.App}:/products?page=1\".";
        }

        if (facts.Has(ReachKind.NeedsLogin) || (isShort && facts is { Writes: > 0, SavedPath: not null }))
        {
            var login = " If they need a login, put the request that signs in first. For a login form, get its page, and then put "
                + "'# @form' before the POST.";
            yield return $"In {file}, uncomment the requests that use Redis and any that create their data, and pass it with --requests."
                + (facts.Has(ReachKind.NeedsLogin) ? login : null);
        }
        else if (isShort && facts.HasSites)
        {
            var example = Apps.FirstOrDefault(app => app.Requests.Count > 0 && !judge.GetBaseline(app).WatchesWrites)
                ?? Apps.MinBy(app => judge.GetBaseline(app).WatchesWrites)!;
            yield return $"List a request that writes to Redis, as in --requests \"{example.Name}:POST /orders\""
                + (facts.HasDiscovered ? ". For Blazor or gRPC, set DrillOptions.Traffic." : ", or add --discover to look for requests.");
        }

        if (IsHidden && WatchesRedis && Obstacle is not null)
        {
            yield return "To drill only the subscriptions, "
                + (options.IsStandalone ? "add --discover false." : "set DrillOptions.Discover to false in WithDrill or DrillAsync.");
        }

        if (Apps.Any(app => app.UsesRedis && !facts.Requests.Any(one => one.App == app.Name) && !judge.GetBaseline(app).WatchesRedis))
        {
            yield return "For scheduled work, set a baseline of more than twice its interval, as in --baseline 2m.";
        }
    }

    /// <summary>Determines whether an app has a memory tier that keeps requests from reaching Redis.</summary>
    private bool HasHidingCache(AppTimeline app) => !options.DisableLocalCache && facts.LocalCaches.GetValueOrDefault(app.Name) is not null
        && (!judge.GetBaseline(app).WatchesWork || GetCacheKeys(app).Any());

    private string? GetCacheStep()
    {
        var hiding = Apps.Where(HasHidingCache).FirstOrDefault(app =>
            Apps.Any(other => other.Requests.Count > 0 && (other.Name == app.Name || other.Dependencies.Contains(app.Name))));
        string[] keys =
        [
            .. Apps.Where(_ => facts.IsCopy).SelectMany(GetCacheKeys).Select(pattern => Untypable.Replace(pattern, "*"))
                .Except(options.DeleteKeys).Take(MaxPatterns),
        ];
        var deletion = keys.Length == 0 ? null : $" --delete-keys \"{string.Join(',', options.DeleteKeys.Concat(keys))}\"";
        var caution = keys.Length == 0 ? null : " if those keys are only a cache. They're deleted from the drill's copy of the data";
        return hiding is not null && (keys.Length > 0 || !facts.Has(ReachKind.NeedsLogin))
                ? $"{hiding.Name} references {facts.LocalCaches[hiding.Name]}, which answers from memory. "
                    + $"Add --no-local-cache{deletion}{caution}."
            : keys.Length > 0 ? $"To cause cache misses, add{deletion}{caution}."
            : null;
    }

    private static bool IsTag(string pattern) =>
        pattern.Contains(KeyUse.TagMarker) || pattern.Contains("__fc:") || pattern.Contains($"{Signal.OutputCache}'s");

    /// <summary>Returns the patterns of the keys that requests find or fill, but don't write regularly.</summary>
    private IEnumerable<string> GetCacheKeys(AppTimeline app)
    {
        // With an in-memory cache, only the first read reaches Redis, and discovery can miss that read.
        var hasLocalCache = facts.LocalCaches.GetValueOrDefault(app.Name) is not null;
        var used = facts.Requests.Where(one => one.Kind >= (hasLocalCache ? ReachKind.Once : ReachKind.Reads))
            .SelectMany(one => one.Signals).Where(one => one.App == app.Name).Select(one => one.Signal)
            .Concat(hasLocalCache && (!facts.HasDiscovered || facts.Has(ReachKind.None)) ? app.Signals : []);
        return
            from read in used
            where read is { Kind: SignalKind.Read, Pattern.Length: > 0 } && !CachePrefixes.IsStateName(read.Pattern) && !IsTag(read.Pattern)
            where !app.Keys.Any(key => key.Pattern == read.Pattern && key is { IsUpdated: true, IsFilled: false })
            let kinds = app.Signals.Where(signal => signal.Pattern == read.Pattern).Select(signal => signal.Kind)
            where !kinds.Contains(SignalKind.Result) && (kinds.Contains(SignalKind.Write) || !kinds.Contains(SignalKind.Miss))
            where !judge.GetBaseline(app).Work.Keys.Any(signal => signal.IsStored && signal.Pattern == read.Pattern)
            select read.Pattern == Signal.OutputCache ? "*__MSOCV_*" : read.Pattern;
    }
}
