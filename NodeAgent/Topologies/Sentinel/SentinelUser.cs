using NodeAgent.Core.Nodes;

namespace NodeAgent.Topologies.Sentinel;

/// <summary>Defines the ACL user with which sentinels connect to servers and to each other.</summary>
internal static class SentinelUser
{
    public static string GetPassword(Node node) => node.Host.DeriveSecret(Credentials.SentinelUser);

    /// <summary>Returns the setting that creates the user, with further permissions.</summary>
    public static string Create(Node node, string rules) =>
        $"user {Credentials.SentinelUser} on #{Credentials.Hash(GetPassword(node))} resetchannels &__sentinel__:hello "
        + $"+ping +info +publish +client|setname {rules}";
}
