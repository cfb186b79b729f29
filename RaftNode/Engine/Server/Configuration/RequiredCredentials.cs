using System.Net;

namespace RaftNode.Server.Configuration;

/// <summary>
/// Implements <c>require-credentials</c>, which stops a server from listening on the network without a password or a group secret. The
/// container image enables it, because it listens on all interfaces by default.
/// </summary>
internal static class RequiredCredentials
{
    /// <summary>Checks the group secret. Call this method before the Raft port opens.</summary>
    /// <exception cref="ConfigurationException">Other machines could reach the Raft port, and there is no secret.</exception>
    public static void CheckSecret(ServerConfiguration configuration)
    {
        if (AppliesTo(configuration.Server) && configuration.Raft is { IsEnabled: true, Secret: "" })
        {
            throw new ConfigurationException(
                "raft.secret isn't set, so anyone who can reach the Raft port could join the group and read its data. Pass the same "
                + "--raft.secret to every node. To run without one on a trusted network, pass --require-credentials no.");
        }
    }

    /// <summary>Checks the password. Call this method after the users are loaded, because an ACL file can set the password.</summary>
    /// <exception cref="ConfigurationException">Other machines could reach a client port, and there is no password.</exception>
    public static void CheckPassword(ServerSettings server, bool hasPassword)
    {
        if (AppliesTo(server) && !hasPassword && (server.Port != 0 || server.Tls.Port != 0))
        {
            throw new ConfigurationException(
                "The default user has no password, so anyone who can reach the server could read and change its data. Pass --requirepass. "
                + "To run without one on a trusted network, pass --require-credentials no.");
        }
    }

    private static bool AppliesTo(ServerSettings server) =>
        server.RequiresCredentials && server.Bind.Any(bind => !IPAddress.IsLoopback(bind.Address));
}
