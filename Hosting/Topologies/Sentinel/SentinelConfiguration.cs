using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Topologies.Sentinel;

/// <summary>Generates the sentinel.conf file for a sentinel.</summary>
/// <remarks>The file doesn't specify a master, because the agent makes the sentinel monitor the current one.</remarks>
internal static class SentinelConfiguration
{
    /// <summary>
    /// The ACL rules for users on a sentinel. Clients authenticate with the same credentials as on the data nodes, and can query and
    /// subscribe but can't change anything.
    /// </summary>
    public const string UserRules = "&* +ping +role +info +subscribe +psubscribe +unsubscribe +punsubscribe +client|setname +client|id "
        + $"{NodeUser.SentinelQueries} +sentinel|myid +sentinel|ckquorum";

    public static string Create(NodeConfiguration node)
    {
        var text = node.Begin("Written at every start of the sentinel, which also stores its state here.");
        foreach (var user in node.Users)
        {
            user.AddTo(text, UserRules);
        }

        return text.ToString();
    }
}
