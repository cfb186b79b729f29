namespace RedisTopologies.Hosting.Drills.Causes;

/// <summary>Recommends the resilience package for the problems that it fixes in the <c>drills</c> suite.</summary>
internal static class ResilienceFix
{
    public const string Package = "RedisTopologies.Resilience";
    public const string Call = "builder.AddRedisResilience()";
    public const string Alternative = "The following alternative doesn't need the package.";

    public static bool AppliesTo(AppProfile app) => FindClient(app) is not null;

    /// <summary>Returns the fix for a connection that doesn't recover: the package if it applies, and then the plain fix.</summary>
    public static Fix ForConnection(AppProfile app, Fix plain) => !AppliesTo(app) ? plain : plain with
    {
        Advice = app.Features.HasFlag(AppFeatures.Resilience)
            ? $"{GetSetup(app)} Look for its warnings in the app's log. {Alternative} {plain.Advice}"
            : $"{GetSetup(app)} Call {Call}, and connections recover by themselves. {Alternative} {plain.Advice}",
    };

    /// <summary>Returns sentences that say whether the app has the package, and how to add it.</summary>
    public static string GetSetup(AppProfile app)
    {
        var minimum = StackExchangeFixes.Minimum;
        var requirement = FindClient(app)!.IsOlderThan(minimum) ? $" It requires {StackExchangeFixes.Name} {minimum} or later." : null;
        var call = app.GetSetting("AddRedisResilience").Any() ? "doesn't call it" : "the drill can't tell whether it's active";
        return app.Features.HasFlag(AppFeatures.Resilience) ? $"{Package} is already active."
            : app.Features.HasFlag(AppFeatures.ResiliencePackage) ? $"The app references {Package}, but {call}."
            : $"Add the {Package} package.{requirement}";
    }

    private static ClientLibrary? FindClient(AppProfile app) =>
        app.Clients.FirstOrDefault(client => client.Name == StackExchangeFixes.Name);
}
