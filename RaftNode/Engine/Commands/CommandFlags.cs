namespace RaftNode.Commands;

/// <summary>The flags that describe a command's behavior. Most of them are reported by COMMAND.</summary>
[Flags]
internal enum CommandFlags
{
    None = 0,

    /// <summary>The command may modify data.</summary>
    Write = 1 << 0,

    /// <summary>The command reads data without modifying it.</summary>
    ReadOnly = 1 << 1,

    /// <summary>The command may increase memory usage and is rejected when the server is out of memory.</summary>
    DenyOutOfMemory = 1 << 2,

    /// <summary>The command is an administrative command.</summary>
    Admin = 1 << 3,

    PubSub = 1 << 4,

    /// <summary>The command can't be called from a script.</summary>
    NoScript = 1 << 5,

    /// <summary>The command may block the client.</summary>
    Blocking = 1 << 6,

    /// <summary>The command is allowed while the dataset is loading.</summary>
    Loading = 1 << 7,

    /// <summary>The command is not shown in MONITOR output.</summary>
    SkipMonitor = 1 << 8,

    SkipSlowlog = 1 << 9,

    /// <summary>The command runs in constant or logarithmic time.</summary>
    Fast = 1 << 10,

    /// <summary>The command can be called without authenticating.</summary>
    NoAuthentication = 1 << 11,

    /// <summary>The command is not allowed inside a MULTI transaction.</summary>
    NoMulti = 1 << 12,

    /// <summary>
    /// The command is allowed on a replica whose master link is down, even if <c>replica-serve-stale-data</c> is disabled.
    /// </summary>
    Stale = 1 << 15,

    /// <summary>
    /// COMMAND reports the command as <c>no_async_loading</c>, as Redis does. This server doesn't otherwise use the flag.
    /// </summary>
    NoAsyncLoading = 1 << 16,

    /// <summary>The command is allowed while the server is busy with a long-running script.</summary>
    AllowBusy = 1 << 17,

    /// <summary>The command accepts key arguments but doesn't require any.</summary>
    NoMandatoryKeys = 1 << 18,

    /// <summary>
    /// The command is not a write but may be replicated, so CLIENT PAUSE WRITE delays it. COMMAND doesn't report this flag.
    /// </summary>
    MayReplicate = 1 << 19,

    /// <summary>The command must be enabled in the configuration before it can be used. COMMAND doesn't report this flag.</summary>
    Protected = 1 << 20,

    /// <summary>
    /// The command requires no ACL permission, because it only controls how other commands are delivered. COMMAND doesn't report this flag.
    /// </summary>
    AnyUser = 1 << 25,

    /// <summary>
    /// The command starts or stops a Raft group's replication from a Redis master (REPLICAOF). Followers forward the command to the leader,
    /// and CLIENT PAUSE WRITE doesn't delay it. COMMAND doesn't report this flag.
    /// </summary>
    ChangesRole = 1 << 26,

    /// <summary>The command runs immediately inside MULTI instead of being queued. COMMAND doesn't report this flag.</summary>
    NoQueue = 1 << 13,

    /// <summary>The command is allowed on a RESP2 connection in subscriber mode. COMMAND doesn't report this flag.</summary>
    WhileSubscribed = 1 << 14,
}

/// <summary>
/// Tests flags without calling <see cref="Enum.HasFlag"/>, which boxes its operands in unoptimized code and allocates megabytes during
/// server warm-up.
/// </summary>
internal static class CommandFlagsExtensions
{
    public static bool Has(this CommandFlags flags, CommandFlags flag) => (flags & flag) == flag;
}
