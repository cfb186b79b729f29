namespace RedisTopologies.Hosting.Drills.Causes;

/// <summary>Provides the fixes for StackExchange.Redis.</summary>
internal static class StackExchangeFixes
{
    /// <summary>The oldest version that was tested and sends a script again after NOSCRIPT.</summary>
    private static readonly Version ReloadsScripts = new(2, 6, 70);

    /// <summary>The oldest version that was tested and restores subscriptions after silence or a RESP3 reconnection.</summary>
    private static readonly Version RestoresSubscriptions = new(2, 12, 14);

    public static FixTable For(ClientLibrary client) => LanguageFixes.DotNet with
    {
        StaysOnReplica = new(
            (client.IsOlderThan(ReloadsScripts) ? $"{UpgradeTo(ReloadsScripts).Advice} " : null)
            + (client.IsOlderThan(RestoresSubscriptions) ? $"If you subscribe with RESP3, use {RestoresSubscriptions} or later. " : null)
            + "In .NET, reconnect until the address leads to a primary. If a library creates its own multiplexer, give it yours instead. "
            + "For SignalR, return it from the ConnectionFactory option.",
            "QuitOnReadOnly.cs"),
        IgnoresSilence = client.IsOlderThan(RestoresSubscriptions)
            ? UpgradeTo(RestoresSubscriptions)
            : new("The .NET client can take a minute to detect silence. Add keepAlive=10 to the connection string to shorten that time."),
        MissingScript = client.IsOlderThan(ReloadsScripts) ? UpgradeTo(ReloadsScripts) : LanguageFixes.DotNet.MissingScript,
        MissingGroup = new("In .NET, read with this method, which creates the group again when Redis replies NOGROUP.", "CreateGroup.cs"),
        Exits = new($"{LanguageFixes.DotNet.Exits.Advice} Catching RedisException isn't enough, because it excludes timeouts."),
        ExitsAtStartup = new(
            "In .NET, don't wait for a command during startup, and add abortConnect=false to the connection string unless you use "
            + "AddRedisClient, which already sets it. If startup needs Redis, as it does with Orleans, wait for Redis with this code "
            + "instead. If exiting is intended, accept this finding.",
            "WaitForRedis.cs"),
        GivesUpSubscribing = new(
            "In .NET, add abortConnect=false to the connection string unless you use AddRedisClient, which already sets it. In your "
            + "own code, subscribe with CommandFlags.FireAndForget. The multiplexer then subscribes when Redis is back. "
            + "If a library subscribes for you, as FusionCache does, wait for Redis with this code instead.",
            "WaitForRedis.cs"),
    };

    private static Fix UpgradeTo(Version version) => new($"Upgrade StackExchange.Redis to {version} or later.");
}
