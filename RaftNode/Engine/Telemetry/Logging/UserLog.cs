using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Defines the log messages for ACL users (event IDs 650 to 699).</summary>
internal static partial class UserLog
{
    [LoggerMessage(650, LogLevel.Warning, "Ignoring requirepass because the ACL rules of the default user specify different passwords")]
    public static partial void PasswordLeftOut(this ILogger log);

    [LoggerMessage(
        651,
        LogLevel.Warning,
        "The default user has no pub/sub channel permissions. "
            + "If its ACL rules were written for Redis 6, add &* or set acl-pubsub-default to allchannels")]
    public static partial void DefaultUserLacksChannels(this ILogger log);

    [LoggerMessage(
        652,
        LogLevel.Warning,
        "ACL user '{User}' was changed in the Raft group, which overrides this node's configuration. "
            + "Run RAFT.USER FORGET to use the configuration again")]
    public static partial void UserOverridden(this ILogger log, string user);

    [LoggerMessage(
        653,
        LogLevel.Warning,
        "Failed to save the local copy of the Raft group's ACL users: {Problem}. The write will be retried. "
            + "Until it succeeds, a restart would begin with outdated users")]
    public static partial void UsersNotCopied(this ILogger log, string problem);

    [LoggerMessage(654, LogLevel.Warning, "Nodes can't join the Raft group, announce a new address or forward commands: {Problem}")]
    public static partial void MembersLockedOut(this ILogger log, string problem);

    [LoggerMessage(
        655,
        LogLevel.Warning,
        "Unlike in Redis 7, the default user {Effect} as long as it is the only configured user. "
            + "To make this explicit, add either {Rule} or {Opposite} to its ACL rules")]
    public static partial void RuleImplied(this ILogger log, string effect, string rule, string opposite);
}
