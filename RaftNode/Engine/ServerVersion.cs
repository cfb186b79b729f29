namespace RaftNode;

/// <summary>The names and versions by which the server identifies itself.</summary>
internal static class ServerVersion
{
    /// <summary>The Redis version that the server reports. Clients use it to decide which commands they can send.</summary>
    public const string Redis = "8.8.0";

    /// <summary>The Redis version whose commands the first release of this server supported.</summary>
    public const string RedisOfFirstRelease = "7.0.15";

    /// <summary><see cref="Redis"/> as a number, with one byte for each part.</summary>
    public const int RedisNumber = 0x00_08_08_00;

    /// <summary>The name that HELLO has among the modules, so that clients need not try whether RAFT.TRACE is known.</summary>
    public const string Module = "raftnode";

    /// <summary>Rises with each new capability that clients may rely on.</summary>
    public const int ModuleVersion = 1;

    /// <summary>The version of this server.</summary>
    public static string Own { get; } = typeof(ServerVersion).Assembly.GetName().Version?.ToString(fieldCount: 3) ?? "";

    /// <summary>The answer to <c>--version</c>, in redis-server's form, by which scripts know a server.</summary>
    public static string Line { get; } = $"Redis server v={Redis} RaftNode={Own}";
}
