using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Advice;

/// <summary>Builds the suggested fix for one app, and lists the Redis dependencies that the fix doesn't cover.</summary>
/// <param name="app">The app.</param>
/// <param name="prefixes">The evidence about the keys.</param>
internal sealed class AppFixBuilder(AppTimeline app, CachePrefixes prefixes)
{
    /// <summary>The maximum number of key patterns that a sentence names.</summary>
    private const int MaxNamed = 4;

    private const string Topology = "To shorten outages, use a topology that fails over, such as the one that RunAsSentinel() starts.";

    private const string FusionCacheCode = """
        ZiggyCreatures.Caching.Fusion.FusionCacheGlobalDefaults
            .EntryOptionsDistributedCacheHardTimeout = TimeSpan.FromMilliseconds(300);
        ZiggyCreatures.Caching.Fusion.FusionCacheGlobalDefaults
            .EntryOptionsAllowBackgroundDistributedCacheOperations = true;
        """;

    private readonly List<string> _notes = [];
    private readonly List<string> _limits = [];
    private readonly List<string> _candidates = [];
    private bool _needsTopology;

    /// <summary>Gets a value indicating whether Redis already runs in a topology that fails over.</summary>
    public bool FailsOver { get; init; }

    /// <summary>Gets a value indicating whether the app's health check failed during a fault.</summary>
    public bool IsUnhealthy { get; init; }

    /// <summary>Gets a value indicating whether the app was slow to replace an unresponsive connection.</summary>
    public bool IsSlowToReconnect { get; init; }

    /// <summary>Gets a value indicating whether a request failed even though its caches treat Redis errors as misses.</summary>
    public bool FailsOnMiss { get; init; }

    private bool IsActive => app.Profile.Features.HasFlag(AppFeatures.Resilience);

    private string[] InstanceNameNote => app.Profile.GetSetting("InstanceName").Any() ? [] : ["Remove any InstanceName from the prefixes."];

    /// <summary>Returns the fix, or null if there is no code to suggest and no limit to report.</summary>
    /// <param name="waits">The Redis calls that this app makes for the affected requests.</param>
    public AppFix? Build(IEnumerable<Dependency> waits)
    {
        var byLibrary = waits.ToLookup(one => one.Library);
        AddLimits(byLibrary);
        var (steps, code) = ResilienceFix.AppliesTo(app.Profile) ? GetCode(byLibrary) : ([], null);
        string[] topology = _needsTopology && !FailsOver ? [Topology] : [];
        return code is null && _limits.Count + _candidates.Count == 0
            ? null
            : new(app.Name, steps, code, [.. _limits, .. topology]) { Candidates = _candidates };
    }

    private (string[] Steps, string? Code) GetCode(ILookup<RedisLibrary, Dependency> byLibrary)
    {
        var options = GetOptions([.. byLibrary[RedisLibrary.HybridCache], .. byLibrary[RedisLibrary.DistributedCache]]);
        var needsPackage = options.Count > 0
            || (!IsActive && (byLibrary.Contains(RedisLibrary.OutputCache) || IsUnhealthy || IsSlowToReconnect));
        if (needsPackage && !IsActive && options.Count == 0 && !byLibrary.Contains(RedisLibrary.OutputCache))
        {
            _notes.Add(IsSlowToReconnect
                ? "The package replaces a silent connection within seconds."
                : "The package makes the health check report Degraded instead of Unhealthy.");
        }

        string?[] parts = [needsPackage ? WriteCall(options) : null, GetFusionCacheCode([.. byLibrary[RedisLibrary.FusionCache]])];
        if (needsPackage && byLibrary.Contains(RedisLibrary.OutputCache))
        {
            _notes.Add("While Redis is down, each request then runs its endpoint instead of using the output cache.");
        }

        if (needsPackage && byLibrary.Contains(RedisLibrary.Session))
        {
            _notes.Add("Pages that fail today can then load with an empty session, such as an empty cart.");
        }

        string?[] steps =
            [needsPackage ? ResilienceFix.GetSetup(app.Profile) : null, .. _notes, "Paste the code right after CreateBuilder."];
        return parts is [null, null] ? ([], null) : ([.. steps.OfType<string>()], string.Join('\n', parts.OfType<string>()));
    }

    private static string WritePrefix(string prefix) => $"CacheKeyPrefixes.Add(\"{prefix}\")";

    private static string WriteCall(List<string> options) => options switch
    {
        [] => $"{ResilienceFix.Call};",
        [var only] => $"builder.AddRedisResilience(options => options.{only});",
        _ => $"builder.AddRedisResilience(options =>\n{{\n{string.Concat(options.Select(one => $"    options.{one};\n"))}}});",
    };

    private static string List(IEnumerable<string> names)
    {
        string[] sorted = [.. names.Distinct().Order(StringComparer.Ordinal)];
        return string.Join(", ", sorted.Take(MaxNamed)) + (sorted.Length > MaxNamed ? ", and more" : null);
    }

    /// <summary>Returns the options of the resilience package for the keys of HybridCache and IDistributedCache.</summary>
    private List<string> GetOptions(Dependency[] waits)
    {
        // The resilience package handles reads of tags without a declared prefix, so only the removal of a tag needs one.
        var undeclared = waits.Where(one => one.IsInvalidation || !one.Key!.IsTag).Select(one => one.Key!).Distinct()
            .Where(key => !RequestDependencies.IsDeclared(app.Profile, key)).ToList();
        var evidence = undeclared.ToDictionary(key => key, key => key.IsTag ? prefixes.EvaluateTag(key, app.Keys) : prefixes.Evaluate(key));
        var found = evidence.Values.Where(one => one.Support == PrefixSupport.Supported).Select(one => one.Prefix).Distinct().ToList();
        bool IsCovered(KeyUse key) => RequestDependencies.IsDeclared(app.Profile, key)
            || found.Exists(prefix => key.NameOrTag.StartsWith(prefix, StringComparison.Ordinal));
        List<string> options =
        [
            .. found.Where(prefix => !found.Exists(other => other != prefix && prefix.StartsWith(other, StringComparison.Ordinal)))
                .Order(StringComparer.Ordinal).Select(WritePrefix),
        ];
        if (options.Count > 0)
        {
            _notes.Add("The app filled the keys in this code after a miss. Confirm that it can load all such keys again, and that none "
                + "records a payment, a sign-out, or other state.");
            _notes.AddRange(InstanceNameNote);
        }

        if (waits.Any(one => one.IsInvalidation && IsCovered(one.Key!)) && !RequestDependencies.DefersInvalidations(app.Profile))
        {
            options.Add("DeferInvalidations = true");
            _notes.Add("A deferred invalidation is lost if the app crashes during the outage, so give each entry an expiration.");
        }

        AddUnproven(undeclared.Where(key => !IsCovered(key)).ToLookup(key => evidence[key], prefixes.GetShape));
        return options;
    }

    /// <summary>Says why the code omits each group of keys, and prints the line for those that only the user can judge.</summary>
    private void AddUnproven(ILookup<PrefixCandidate, string> shapes)
    {
        foreach (var keys in shapes.Where(one => one.Key.Support == PrefixSupport.Doubtful).DistinctBy(one => one.Key.Prefix))
        {
            string[] sentences =
            [
                $"Requests need {List(keys)}, which may be a cache, but {keys.Key.Reason}.",
                .. IsActive ? [] : new[] { ResilienceFix.GetSetup(app.Profile) },
                .. InstanceNameNote,
                "If the app can load every key with this prefix again, add this line after CreateBuilder:",
            ];
            _candidates.Add($"{string.Join(' ', sentences)}\n\n{WriteCall([WritePrefix(keys.Key.Prefix)])}");
        }

        var state = shapes.Where(one => one.Key.Support == PrefixSupport.None).GroupBy(one => one.Key.Reason)
            .Select(same => $"Requests need {List(same.SelectMany(keys => keys))}, but {same.Key}.").ToList();
        if (state.Count > 0)
        {
            AddStore($"{string.Join(' ', state)} If Redis is their store, no line of code keeps the app up.");
        }
    }

    private string? GetFusionCacheCode(Dependency[] waits)
    {
        if (waits.Length == 0)
        {
            return null;
        }

        // A write after a hit doesn't indicate state, because FusionCache refreshes entries that way. Its own tag entries (__fc:) are
        // skipped, because they usually don't exist.
        var state = app.Keys.Where(key => key.Library != RedisLibrary.Session && !key.Name.Contains("__fc:"))
            .Where(key => prefixes.LooksLikeState(key) || key is { IsMissed: true, IsFilled: false }).ToList();
        if (state.Count > 0)
        {
            _limits.Add("Set FusionCache's DistributedCacheHardTimeout for the entries that the app can load again. Leave out state, "
                + $"which may include {List(state.Select(prefixes.GetShape))}.");
            return null;
        }

        _notes.Add("This makes FusionCache treat a slow Redis as a miss, and write in the background. "
            + "Confirm that the app can load all of its entries again.");
        return FusionCacheCode;
    }

    private void AddLimits(ILookup<RedisLibrary, Dependency> waits)
    {
        if (FailsOnMiss)
        {
            _limits.Add("Some requests fail although the app already treats a Redis failure as a miss. Check its log for errors in the "
                + "code that loads the data, which then runs for every request.");
        }

        if (waits.Contains(RedisLibrary.Session))
        {
            _limits.Add("Every route behind UseSession needs Redis, and ASP.NET Core hides the errors. Make sure that UseWhen limits it to "
                + "the routes that need it, and that those check ISession.IsAvailable.");
        }

        if (waits.Contains(RedisLibrary.SignalR))
        {
            AddStore("SignalR can't deliver messages without its backplane.");
        }

        if (waits.Contains(RedisLibrary.Direct))
        {
            var keys = List(waits[RedisLibrary.Direct].Select(one => one.Command.Signal.Pattern!));
            AddStore($"Requests send direct commands on {keys}. If that data is only a cache, catch the errors and set a short timeout. "
                + "If Redis is the app's store, no line of code keeps the app up.");
        }
    }

    private void AddStore(string limit)
    {
        _limits.Add(limit);
        _needsTopology = true;
    }
}
