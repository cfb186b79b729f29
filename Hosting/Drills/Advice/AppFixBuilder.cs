using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Advice;

/// <summary>Writes the code that keeps one app's requests up, and names the dependencies that no code can keep up.</summary>
/// <param name="app">The app.</param>
/// <param name="dependencies">The app's part in all requests.</param>
internal sealed class AppFixBuilder(AppTimeline app, IReadOnlyList<Dependency> dependencies)
{
    /// <summary>The maximum number of key patterns that a sentence names.</summary>
    private const int MaxNamed = 4;

    private const string Topology = "To shorten outages, use a topology that fails over. Try one with RunAsSentinel() on the resource.";

    private const string FusionCacheCode = """
        ZiggyCreatures.Caching.Fusion.FusionCacheGlobalDefaults
            .EntryOptionsDistributedCacheHardTimeout = TimeSpan.FromMilliseconds(300);
        ZiggyCreatures.Caching.Fusion.FusionCacheGlobalDefaults
            .EntryOptionsAllowBackgroundDistributedCacheOperations = true;
        """;

    private readonly CachePrefixes _prefixes = new(app.Keys, dependencies);
    private readonly List<string> _notes = [];
    private readonly List<string> _limits = [];

    private bool IsActive => app.Profile.Features.HasFlag(AppFeatures.Resilience);

    /// <summary>Returns the fix, or null if there is nothing to say about the app.</summary>
    /// <param name="waits">The app's part in the affected requests.</param>
    /// <param name="isUnhealthy">Whether the app's health check failed during a fault.</param>
    /// <param name="isSlowToReconnect">Whether the app took long to replace a silent connection.</param>
    public AppFix? Build(IReadOnlyList<Dependency> waits, bool isUnhealthy, bool isSlowToReconnect)
    {
        if (!ResilienceFix.AppliesTo(app.Profile))
        {
            return null;
        }

        var byLibrary = waits.ToLookup(one => one.Library);
        var options = GetOptions([.. byLibrary[RedisLibrary.HybridCache], .. byLibrary[RedisLibrary.DistributedCache]]);
        var needsPackage = options.Count > 0
            || (!IsActive && (byLibrary.Contains(RedisLibrary.OutputCache) || isUnhealthy || isSlowToReconnect));
        if (needsPackage && !IsActive && options.Count == 0 && !byLibrary.Contains(RedisLibrary.OutputCache))
        {
            _notes.Add(isSlowToReconnect
                ? "The package replaces a silent connection within seconds."
                : "The package makes the health check report Degraded instead of Unhealthy.");
        }

        string?[] parts = [needsPackage ? WriteCall(options) : null, GetFusionCacheCode([.. byLibrary[RedisLibrary.FusionCache]])];
        AddLimits(byLibrary);
        if (parts.OfType<string>().ToList() is not [_, ..] code)
        {
            return _limits.Count > 0 ? new(app.Name, [], Code: null, _limits) : null;
        }

        string?[] steps =
            [needsPackage ? ResilienceFix.GetSetup(app.Profile) : null, .. _notes, "Paste this right after CreateBuilder:"];
        return new(app.Name, [.. steps.OfType<string>()], string.Join('\n', code), _limits);
    }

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
        // Reading a tag needs no declaration.
        var undeclared = waits.Where(one => one.IsWrite || !one.Key!.IsTag).Select(one => one.Key!).Distinct()
            .Where(key => !RequestDependencies.IsDeclared(app.Profile, key)).ToList();
        var found = undeclared.Select(_prefixes.Find).OfType<string>().Distinct().ToList();
        bool IsCovered(KeyUse key) => RequestDependencies.IsDeclared(app.Profile, key)
            || found.Exists(prefix => CachePrefixes.GetShape(key).StartsWith(prefix, StringComparison.Ordinal));
        List<string> options =
        [
            .. found.Where(prefix => !found.Exists(other => other != prefix && prefix.StartsWith(other, StringComparison.Ordinal)))
                .Order(StringComparer.Ordinal).Select(prefix => $"CacheKeyPrefixes.Add(\"{prefix}\")"),
        ];
        if (options.Count > 0)
        {
            _notes.Add("The drill saw the app fill these keys after a miss. Confirm that it can load all such keys again.");
            _notes.AddRange(app.Profile.GetSetting("InstanceName").Any() ? [] : ["Remove any InstanceName from the prefixes."]);
        }

        if (waits.Any(one => one is { IsWrite: true, IsInGet: false } && IsCovered(one.Key!))
            && !app.Profile.GetSetting("DeferInvalidations").Contains(bool.TrueString))
        {
            options.Add("DeferInvalidations = true");
            _notes.Add("A deferred invalidation is lost if the app crashes during the outage, so give each entry an expiration.");
        }

        if (undeclared.FindAll(key => !IsCovered(key)) is [_, ..] unproven)
        {
            _limits.Add($"Requests need Redis for {List(unproven.Select(CachePrefixes.GetShape))}. The drill has no evidence that "
                + $"these keys are only a cache, and no line keeps an app up without its store. {Topology}");
        }

        return options;
    }

    private string? GetFusionCacheCode(Dependency[] waits)
    {
        if (waits.Length == 0)
        {
            return null;
        }

        if (app.Keys.Where(key => key.Library != RedisLibrary.Session && CachePrefixes.IsStateName(key.Name)).ToList() is [_, ..] state)
        {
            _limits.Add("Set FusionCache's DistributedCacheHardTimeout for the entries that the app can load again. Leave out state, "
                + $"which may include {List(state.Select(CachePrefixes.GetShape))}.");
            return null;
        }

        _notes.Add("This makes FusionCache treat a slow Redis as a miss, and write in the background. "
            + "Confirm that the app can load all of its entries again.");
        return FusionCacheCode;
    }

    private void AddLimits(ILookup<RedisLibrary, Dependency> waits)
    {
        if (waits.Contains(RedisLibrary.Session))
        {
            _limits.Add("No line keeps the session up, and ASP.NET Core hides its errors: a page that no longer fails can show an empty "
                + "cart. Check ISession.IsAvailable, and limit UseSession to the routes that need it with UseWhen.");
        }

        if (waits.Contains(RedisLibrary.SignalR))
        {
            _limits.Add($"No line lets SignalR deliver messages without its backplane. {Topology}");
        }

        if (waits.Contains(RedisLibrary.Direct))
        {
            var keys = List(waits[RedisLibrary.Direct].Select(one => one.Command.Signal.Pattern!));
            _limits.Add($"No line keeps up the direct commands on {keys}. If that data is only a cache, catch the errors and set a short "
                + $"asyncTimeout. Otherwise, Redis is the app's store. {Topology}");
        }
    }
}
