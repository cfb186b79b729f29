using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Topologies.Sentinel;

/// <summary>Generates the sentinel.conf file for a sentinel.</summary>
/// <remarks>
/// The file doesn't specify a master. The master is registered later, after its replicas have connected. Sentinels discover replicas only
/// every 10 seconds and can't fail over a master until they have done so.
/// </remarks>
internal static class SentinelConfiguration
{
    /// <summary>
    /// The ACL rules for users on a sentinel. Clients authenticate with the same credentials as on the data nodes, and can query and
    /// subscribe but can't change anything.
    /// </summary>
    private const string UserRules = "&* +ping +role +info +subscribe +psubscribe +unsubscribe +punsubscribe +client|setname +client|id "
        + $"{NodeUser.SentinelQueries} +sentinel|myid +sentinel|ckquorum";

    public static string Of(NodeConfiguration node)
    {
        var text = node.Begin("Written by the AppHost at the first start; the sentinel keeps its state here.")
            .Add("sentinel announce-ip", node.AnnouncedHost)
            .Add("sentinel announce-port", node.Address.Port)
            .AddText("requirepass", node.Password)
            .AddText("sentinel sentinel-pass", node.Password);
        foreach (var user in node.Users)
        {
            user.AddTo(text, UserRules);
        }

        return (node.Name is null ? text : text.Add("sentinel resolve-hostnames", "yes").Add("sentinel announce-hostnames", "yes"))
            .ToString();
    }
}
