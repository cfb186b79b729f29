namespace RedisTopologies.Hosting.Drills.Causes;

/// <summary>Recommends the resilience package for the problems that it fixes in the <c>drills</c> suite.</summary>
internal static class ResilienceFix
{
    public const string Package = "RedisTopologies.Resilience";
    public const string Alternative = "The following alternative doesn't need the package.";

    private const string Call = "builder.AddRedisResilience()";
    private const string Prefixes = "For HybridCache and IDistributedCache, list the prefixes of the keys that the app can load again in "
        + "CacheKeyPrefixes. Leave out state, such as sign-ins, one-time codes, and revoked tokens.";

    /// <summary>The longest recovery from silence to expect with the package. It may not improve on a faster one.</summary>
    private const int MaxSilenceSeconds = 15;

    /// <summary>The oldest version of StackExchange.Redis that the package supports.</summary>
    private static readonly Version MinClient = new(2, 13, 17);

    /// <summary>Returns the fix for a connection that doesn't recover: the package if it applies, and then the plain fix.</summary>
    public static Fix ForConnection(AppProfile app, Fix plain) => FindClient(app) is null ? plain : plain with
    {
        Advice = app.Features.HasFlag(AppFeatures.Resilience)
            ? $"The app already references {Package}. Check that it calls {Call} before it connects, and look for the package's "
                + $"warnings in its log. {Alternative} {plain.Advice}"
            : $"{Install(app, "the app")} Connections then recover by themselves. {Alternative} {plain.Advice}",
    };

    /// <summary>Returns advice on reducing the impact of faults, or null if the package wouldn't reduce it.</summary>
    /// <param name="name">The name of the app.</param>
    /// <param name="app">The app's profile.</param>
    /// <param name="results">The results of the app, and of the apps that call it.</param>
    public static string? ForImpact(string name, AppProfile app, IReadOnlyList<DrillResult> results)
    {
        var affected = results.Where(result => result.Impact!.Requests.Any(request => request.IsAffected)).ToList();

        // FusionCache handles the failures of its distributed cache itself.
        var hasEntries = app.Features.HasFlag(AppFeatures.DistributedCache) && !app.Features.HasFlag(AppFeatures.FusionCache);
        var isCacheAffected = affected.Count > 0 && (hasEntries || app.Features.HasFlag(AppFeatures.OutputCache));
        var prefixes = isCacheAffected && hasEntries ? $" {Prefixes}" : null;
        var benefits = (isCacheAffected ? $" Output caching and declared keys then treat a Redis failure as a miss.{prefixes}" : null)
            + (affected.Exists(one => one.Scenario == DrillScenario.SilentConnections.Name && one.Seconds > MaxSilenceSeconds)
                ? " A silent connection is usually replaced within seconds."
                : null)
            + (results.Any(one => one.Resource == name && one.Impact!.Health is { IsAffected: true })
                ? " Aspire's Redis health check reports Degraded instead of Unhealthy."
                : null);
        return FindClient(app) is null || benefits.Length == 0 ? null
            : app.Features.HasFlag(AppFeatures.Resilience)
                ? $"{name} already references {Package}. Check that it calls {Call}.{prefixes} Each cache call can take up to "
                    + "CacheTimeout, and updates and removals fail unless you set DeferInvalidations. Sessions, locks, and direct "
                    + "commands still need Redis."
            : $"{Install(app, name)}{benefits} Sessions, locks, and direct commands still need Redis.";
    }

    private static ClientLibrary? FindClient(AppProfile app) => app.Clients.FirstOrDefault(client => client.Name == "StackExchange.Redis");

    private static string Install(AppProfile app, string name) =>
        $"Add the {Package} package, and call {Call} in AddServiceDefaults or in the Program.cs file of {name}."
        + (FindClient(app)!.IsOlderThan(MinClient) ? $" It requires StackExchange.Redis {MinClient} or later." : null);
}
