namespace RedisTopologies.Hosting.Drills.Causes;

/// <summary>Provides the fixes for ioredis.</summary>
internal static class IoRedisFixes
{
    /// <summary>The oldest version with which the <c>socketTimeout</c> option was tested.</summary>
    private static readonly Version HasSocketTimeout = new(5, 4, 2);

    public static FixTable For(ClientLibrary client) => LanguageFixes.Node with
    {
        StaysOnReplica = new("In Node.js, make ioredis reconnect each time Redis replies READONLY.", "reconnect-on-error.mjs"),
        IgnoresSilence = new(
            (client.IsOlderThan(HasSocketTimeout) ? $"Upgrade ioredis to {HasSocketTimeout} or later. " : null)
            + "In Node.js, set a socket timeout and TCP keepalive. After a timeout, ioredis sends unanswered commands again, so a write "
            + "can be applied twice.",
            "socket-timeout.mjs"),
        MissingScript = new("In Node.js, use ioredis's defineCommand instead of evalsha. It sends the script's text after NOSCRIPT."),
        LostSubscription = new(
            "In Node.js, ioredis subscribes again after it reconnects, unless autoResubscribe is false or retryStrategy gives up. Set "
            + "keepAlive to 10000, so that an idle subscriber detects a dead connection."),
        Exits = LanguageFixes.Node.Exits with { FileName = "handle-rejections.mjs" },
    };
}
