using RaftNode.Network;

namespace RaftNode.Server.Configuration;

/// <summary>The clients that may use dangerous features (<c>enable-debug-command</c>, <c>enable-protected-configs</c>).</summary>
internal enum ProtectedAccess
{
    No,

    /// <summary>Clients on this machine.</summary>
    Local,

    Yes,
}

/// <summary>Checks clients against a <see cref="ProtectedAccess"/>.</summary>
internal static class ProtectedAccessExtensions
{
    public static bool Includes(this ProtectedAccess access, INetworkSocket client) =>
        access == ProtectedAccess.Yes || (access == ProtectedAccess.Local && client.IsLoopback);
}
