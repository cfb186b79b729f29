using RaftNode.Acl;
using RaftNode.Server.Configuration;
using RaftNode.Server.Core;

namespace RaftNode.Server.Features.Raft.Acl;

/// <summary>
/// Defines and validates the credentials that nodes use on each other's client ports to join the group, announce addresses and forward
/// commands.
/// </summary>
internal static class NodeCredentials
{
    private const string Advice = "set raft.user and raft.password on all nodes to a user with ~* &* +@all";

    public static IEnumerable<Setting> Settings(ServerSettings server) =>
    [
        Setting.Text("raft.user", () => server.NodeUser, value => server.NodeUser = value),
        Setting.Text("raft.password", () => server.NodePassword, value => server.NodePassword = value) with { IsSecret = true },
    ];

    /// <summary>
    /// Returns an error message if the given ACL user changes would prevent nodes from authenticating with each other, or null otherwise.
    /// </summary>
    public static string? Validate(ServerCore server, UserChanges changes)
    {
        var (name, password) = server.Settings.NodeCredentials;
        var user = server.Users.Resolve(AclText.Decode(ByteText.Encode(name)), changes);
        return user is { IsUnrestricted: true } && user.Accepts(ByteText.Encode(password))
            ? null
            : $"nodes authenticate with each other as '{name}', which must keep its password and all permissions. Otherwise, {Advice}";
    }
}
