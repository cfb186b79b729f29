namespace RedisTopologies.Hosting.Drills.Causes;

/// <summary>Names the causes of findings, and selects the fix for an app's language and client.</summary>
internal static class KnownCauses
{
    public static DrillCause StaysOnReplica(AppProfile app) => DescribeClient(
        app,
        ResilienceFix.ForConnection(app, GetFixes(app).StaysOnReplica),
        "stays-on-replica",
        "keeps its connection to a demoted primary");

    public static DrillCause IgnoresSilence(AppProfile app) => DescribeClient(
        app, ResilienceFix.ForConnection(app, GetFixes(app).IgnoresSilence), "ignores-silence", "doesn't detect a silent connection");

    public static DrillCause MissingScript(AppProfile app) =>
        DescribeClient(app, GetFixes(app).MissingScript, "missing-script", "doesn't load a script again after Redis has lost it");

    public static DrillCause MissingGroup(AppProfile app) =>
        GetFixes(app).MissingGroup.ToCause("missing-group", "The app creates its consumer group only at startup.");

    public static DrillCause MissingIndex(AppProfile app) =>
        GetFixes(app).MissingIndex.ToCause("missing-index", "The app creates its search index only at startup.");

    public static DrillCause LostSubscription(AppProfile app) =>
        GetFixes(app).LostSubscription.ToCause("lost-subscription", "A subscription isn't restored.");

    public static DrillCause Exits(AppProfile app) => app.Language == AppLanguage.Node
        ? GetFixes(app).Exits.ToCause("unhandled-error/node", "An unhandled Redis error ends the Node.js process.")
        : GetFixes(app).Exits.ToCause("unhandled-error", "An unhandled Redis error ends the process.");

    public static DrillCause ExitsAtStartup(AppProfile app) => GetFixes(app).ExitsAtStartup.ToCause(
        $"exits-at-startup/{FindClient(app)?.Name}",
        "The app exits if Redis is down when it starts. A supervisor would restart it until Redis is back.");

    public static DrillCause GivesUpAtStartup(AppProfile app, bool isSubscriptionLost) =>
        isSubscriptionLost && GetFixes(app).GivesUpSubscribing is { } fix
            ? fix.ToCause(
                $"gives-up-at-startup/{FindClient(app)?.Name}", "The app stops trying to subscribe if Redis is down when it starts.")
            : GetFixes(app).GivesUpAtStartup.ToCause(
                "gives-up-at-startup", "The app doesn't retry its initialization if Redis is down when it starts.");

    public static DrillCause Unknown(AppProfile app, string scenario) =>
        GetFixes(app).Unknown.ToCause($"unknown/{scenario}", $"Work doesn't resume after {scenario}.");

    /// <summary>Returns the app's first client that has its own fixes. Only such a client appears in the ID of a cause.</summary>
    private static ClientLibrary? FindClient(AppProfile app) =>
        app.Clients.FirstOrDefault(client => KnownClient.Find(client)?.GetFixes is not null);

    private static FixTable GetFixes(AppProfile app) => FindClient(app) is { } client && KnownClient.Find(client)?.GetFixes is { } getFixes
        ? getFixes(client)
        : LanguageFixes.For(app.Language);

    private static DrillCause DescribeClient(AppProfile app, Fix fix, string id, string behavior) => FindClient(app) is { } client
        ? fix.ToCause($"{id}/{client.Name}/{client.Version}", $"{client} {behavior}.")
        : fix.ToCause(id, $"The client {behavior}.");
}
