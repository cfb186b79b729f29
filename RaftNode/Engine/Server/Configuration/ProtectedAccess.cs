using RaftNode.Network;

namespace RaftNode.Server.Configuration;

/// <summary>Specifies which clients can use a dangerous feature (<c>enable-debug-command</c>, <c>enable-protected-configs</c>).</summary>
internal enum ProtectedAccess
{
    No,

    /// <summary>Only clients on the local machine are allowed.</summary>
    Local,

    Yes,
}

/// <summary>Provides extension methods for <see cref="ProtectedAccess"/>.</summary>
internal static class ProtectedAccessExtensions
{
    public static bool Includes(this ProtectedAccess access, INetworkSocket client) =>
        access == ProtectedAccess.Yes || (access == ProtectedAccess.Local && client.IsLoopback);
}
