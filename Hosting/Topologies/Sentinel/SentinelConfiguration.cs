using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Topologies.Sentinel;

/// <summary>The sentinel.conf of a sentinel.</summary>
/// <remarks>
/// It names no master. The sentinels get the master once its replicas are connected, because they learn replicas from the master every ten
/// seconds only, and a master that dies before that is not failed over.
/// </remarks>
internal static class SentinelConfiguration
{
    /// <summary>Clients sign in to sentinels as they do to servers. They may ask and listen there, and change nothing.</summary>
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
