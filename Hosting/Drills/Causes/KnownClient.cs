namespace RedisTopologies.Hosting.Drills.Causes;

/// <summary>Describes a client library that drills recognize.</summary>
/// <param name="Name">The name that the library reports to the server.</param>
/// <param name="Language">The language of the apps that use it.</param>
/// <param name="GetFixes">Returns the fixes for a version of the library. If it's null, the advice for the language applies.</param>
internal sealed record KnownClient(string Name, AppLanguage Language, Func<ClientLibrary, FixTable>? GetFixes = null)
{
    private static readonly KnownClient[] All =
    [
        new("StackExchange.Redis", AppLanguage.DotNet, StackExchangeFixes.For),
        new("NRedisStack", AppLanguage.DotNet),
        new("ioredis", AppLanguage.Node, IoRedisFixes.For),
        new("node-redis", AppLanguage.Node, NodeRedisFixes.For),
        new("iovalkey", AppLanguage.Node),
        new("redis-py", AppLanguage.Python),
        new("valkey-py", AppLanguage.Python),
        new("redis-rb", AppLanguage.Ruby),
        new("redis-client", AppLanguage.Ruby),
        new("jedis", AppLanguage.Java),
        new("lettuce", AppLanguage.Java),
        new("go-redis", AppLanguage.Go),
        new("rueidis", AppLanguage.Go),
    ];

    public static KnownClient? Find(ClientLibrary client) =>
        Array.Find(All, known => known.Name.Equals(client.Name, StringComparison.OrdinalIgnoreCase));
}
