using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Defines the log messages for ACL users (event IDs 650 to 699).</summary>
internal static partial class UserLog
{
    [LoggerMessage(650, LogLevel.Warning, "requirepass is left out: the rules of the default user have other passwords")]
    public static partial void PasswordLeftOut(this ILogger log);

    [LoggerMessage(651, LogLevel.Warning,
        "The default user may use no channel. If its rules were written for Redis 6, add &* or set acl-pubsub-default to allchannels")]
    public static partial void DefaultUserLacksChannels(this ILogger log);

    [LoggerMessage(652, LogLevel.Warning,
        "The group has changed user '{User}', which overrides this member's settings. RAFT.USER FORGET lets the settings count again")]
    public static partial void UserOverridden(this ILogger log, string user);

    [LoggerMessage(653, LogLevel.Warning,
        "The copy of the group's users cannot be written, so a restart would begin with older ones. It is tried again: {Problem}")]
    public static partial void UsersNotCopied(this ILogger log, string problem);

    [LoggerMessage(654, LogLevel.Warning, "Members cannot join, announce a new address or forward commands: {Problem}")]
    public static partial void MembersLockedOut(this ILogger log, string problem);

    [LoggerMessage(655, LogLevel.Warning,
        "The default user {Effect} while its line is the only user line, unlike in Redis 7. Add {Rule} to the line, or else {Opposite}")]
    public static partial void RuleImplied(this ILogger log, string effect, string rule, string opposite);
}
