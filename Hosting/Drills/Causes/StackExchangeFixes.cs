namespace RedisTopologies.Hosting.Drills.Causes;

/// <summary>Provides the fixes for StackExchange.Redis.</summary>
internal static class StackExchangeFixes
{
    public const string Name = "StackExchange.Redis";

    /// <summary>The version that the resilience package requires, and to which all advice leads.</summary>
    public static readonly Version Minimum = new(3, 4, 5);

    /// <summary>The oldest version that doesn't give a reply to the wrong caller after a failed synchronous call.</summary>
    private static readonly Version MatchesReplies = new(3, 2);

    /// <summary>The oldest version that was tested and sends a script again after NOSCRIPT.</summary>
    private static readonly Version ReloadsScripts = new(2, 6, 70);

    /// <summary>The oldest version that was tested and restores subscriptions after silence or a RESP3 reconnection.</summary>
    private static readonly Version RestoresSubscriptions = new(2, 12, 14);

    private static Fix Upgrade => new($"Upgrade {Name} to {Minimum} or later.");

    /// <summary>Returns a warning if any app has a client that can mix up replies, or else nothing.</summary>
    public static string[] DescribeReplyMixUp(IEnumerable<(string Name, AppProfile Profile)> apps) => (
        from app in apps
        from client in app.Profile.Clients
        where client.Name == Name && client.IsOlderThan(MatchesReplies)
        select $"{app.Name} ({client.Version})").ToList() is [_, ..] affected
        ?
        [
            $"After a Redis error, {Name} before {MatchesReplies} can give a reply to the wrong caller, such as another user's "
            + $"session. Add this reference to {string.Join(", ", affected)}:\n"
            + $"<PackageReference Include=\"{Name}\" Version=\"{Minimum}\" />",
        ]
        : [];

    public static FixTable For(ClientLibrary client) => LanguageFixes.DotNet with
    {
        StaysOnReplica = new(
            (client.IsOlderThan(RestoresSubscriptions) ? $"{Upgrade.Advice} " : null)
            + "In .NET, reconnect until the address leads to a primary. If a library creates its own multiplexer, give it yours instead. "
            + "For SignalR, return it from the ConnectionFactory option.",
            "QuitOnReadOnly.cs"),
        IgnoresSilence = client.IsOlderThan(RestoresSubscriptions)
            ? Upgrade
            : new("The .NET client can take a minute to detect silence. Add keepAlive=10 to the connection string to shorten that time."),
        MissingScript = client.IsOlderThan(ReloadsScripts) ? Upgrade : LanguageFixes.DotNet.MissingScript,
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
}
