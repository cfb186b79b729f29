using RaftNode.Commands;

namespace RaftNode.Acl;

/// <summary>WAIT is in <c>@blocking</c>, as in Redis 8. In Redis 7.0 and in RaftNode releases that report that version, it isn't.</summary>
internal static class WaitPermission
{
    private const AclCategories FormerCategories = AclCategories.Connection | AclCategories.Slow;

    /// <summary>Whether a user may run WAIT on those older servers but not on this one.</summary>
    public static bool IsLostBy(User user) => Allows(user, FormerCategories) && !Allows(user, FormerCategories | AclCategories.Blocking);

    private static bool Allows(User user, AclCategories categories) =>
        user.Selectors.Any(selector => selector.Commands.WouldAllow("wait", categories));
}
