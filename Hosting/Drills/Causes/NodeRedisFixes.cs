namespace RedisTopologies.Hosting.Drills.Causes;

/// <summary>Provides the fixes for node-redis.</summary>
internal static class NodeRedisFixes
{
    /// <summary>The first version that has the <c>destroy</c> method, which the watchdog calls.</summary>
    private static readonly Version HasDestroy = new(5, 0, 0);

    public static FixTable For(ClientLibrary client) => LanguageFixes.Node with
    {
        StaysOnReplica = new(
            "In Node.js, check the server's role regularly, and reconnect until the address leads to a primary.", "follow-primary.mjs"),
        IgnoresSilence = new(
            (client.IsOlderThan(HasDestroy) ? $"Upgrade node-redis to {HasDestroy} or later. " : null)
            + "In Node.js, send PING regularly, and reconnect if there is no reply.",
            "watchdog.mjs"),
        Exits = LanguageFixes.Node.Exits with { FileName = "handle-rejections.mjs" },
    };
}
