namespace RedisLib.Routing;

/// <summary>The meaning of an error reply for a call.</summary>
public enum ReplyVerdict
{
    /// <summary>The reply is the answer.</summary>
    Final,

    /// <summary>The node cannot serve the call now and has not applied it; another one may, or the same one soon.</summary>
    TryElsewhere,

    /// <summary>The node is not the master: the roles have moved. It has not applied the call.</summary>
    RolesMoved,

    /// <summary>The node cannot say whether it has applied the command.</summary>
    OutcomeUnknown,
}

/// <summary>
/// Distinguishes a server's refusal from a command's own error, for <see cref="IRedisConnection"/> and for other clients.
/// </summary>
public static class ReplyVerdicts
{
    /// <summary>A Raft group's reply to a retry that it can no longer answer. Further retries get the same reply.</summary>
    internal const string SessionEvicted = "TIMEOUT session evicted";

    /// <summary>
    /// The additions of a server to its words: <c>... script: 6c0a..., on @user_script:1.</c>, or a reason after a colon.
    /// </summary>
    private static readonly string[] Additions = [" script: ", ": "];

    /// <summary>
    /// All that servers say when they refuse to begin a script, or its first write: none refuses a later one. Older ones say slave for
    /// replica, and Valkey names itself.
    /// </summary>
    private static readonly HashSet<string> Refusals = new(StringComparer.Ordinal)
    {
        "READONLY You can't write against a read only replica.",
        "READONLY Can not run script with write flag on readonly replica",
        "LOADING Redis is loading the dataset in memory",
        "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.",
        "MASTERDOWN Link with MASTER is down, replica-serve-stale-data is set to 'no' and 'allow-stale' flag is not set on the script.",
        "CLUSTERDOWN The cluster is down",
        "CLUSTERDOWN The cluster is down and only accepts read commands",
        "CLUSTERDOWN Hash slot not served",
        "TRYAGAIN Multiple keys request during rehashing of slot",
        "NOREPLICAS Not enough good replicas to write.",
        "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.",
        "BUSY Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN NOSAVE.",
        "BUSY Redis is busy running a module command.",
        "CLUSTERDOWN No raft leader",
        "NOCLUSTER No Raft Cluster",
        "NOTLEADER Failed to proxy command",
        "TIMEOUT not committed yet",
        "TIMEOUT no reply from leader",
        "LOADING Raft log and snapshot are being loaded",
        SessionEvicted,
    };

    /// <summary>The meaning of an error reply. None of those that say that a call was not applied comes from one that was.</summary>
    /// <param name="command">The name of the command that was sent, such as <c>SET</c>.</param>
    /// <param name="error">The whole text of the reply.</param>
    public static ReplyVerdict Of(string command, string error)
    {
        ArgumentNullException.ThrowIfNull(command);
        ArgumentNullException.ThrowIfNull(error);
        return RunsForeignCode(command) && !IsRefusal(error) ? ReplyVerdict.Final : error.Split(' ', 2)[0] switch
        {
            "READONLY" or "NOCLUSTER" => ReplyVerdict.RolesMoved,
            "LOADING" or "MASTERDOWN" or "CLUSTERDOWN" or "TRYAGAIN" or "NOREPLICAS" or "BUSY" or "NOTLEADER" => ReplyVerdict.TryElsewhere,
            "TIMEOUT" => ReplyVerdict.OutcomeUnknown,
            _ => ReplyVerdict.Final,
        };
    }

    /// <summary>Whether a command runs a script or a function, which may answer with an error of any words after it has written.</summary>
    internal static bool IsScript(string command) =>
        command.StartsWith("EVAL", StringComparison.OrdinalIgnoreCase) || command.StartsWith("FCALL", StringComparison.OrdinalIgnoreCase);

    /// <summary>The commands of modules, which answer as freely as scripts, have a point in their names.</summary>
    private static bool RunsForeignCode(string command) => IsScript(command) || command.Contains('.', StringComparison.Ordinal);

    private static bool IsRefusal(string error) => Refusals.Contains(error.Split(Additions, 2, StringSplitOptions.None)[0]
        .Replace("slave", "replica", StringComparison.Ordinal)
        .Replace("Valkey", "Redis", StringComparison.Ordinal));
}
