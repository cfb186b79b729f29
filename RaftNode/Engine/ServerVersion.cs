namespace RaftNode;

/// <summary>Defines the names and versions that the server reports to clients.</summary>
internal static class ServerVersion
{
    /// <summary>The Redis version that the server reports. Clients use it to decide which commands they can send.</summary>
    public const string Redis = "8.8.0";

    /// <summary>
    /// The reported Redis version (<see cref="Redis"/>) as an integer, with one byte each for the major, minor and patch versions.
    /// </summary>
    public const int RedisNumber = 0x00_08_08_00;

    /// <summary>
    /// The module name listed in the HELLO reply, which lets clients detect support for RAFT.TRACE without trying the command.
    /// </summary>
    public const string Module = "raftnode";

    /// <summary>
    /// The module version listed in the HELLO reply. It is incremented for each new capability that clients can depend on.
    /// </summary>
    public const int ModuleVersion = 1;

    /// <summary>Gets the RaftNode version.</summary>
    public static string Current { get; } = typeof(ServerVersion).Assembly.GetName().Version?.ToString(fieldCount: 3) ?? "";

    /// <summary>
    /// Gets the output of <c>--version</c>. It uses the same format as redis-server, so that scripts recognize the server.
    /// </summary>
    public static string VersionLine { get; } = $"Redis server v={Redis} RaftNode={Current}";
}
