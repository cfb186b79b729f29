using RedisTopologies.Hosting.Publishing;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>Tests how a node on Kubernetes reads its host name from a hosts file that the kubelet is rewriting.</summary>
public sealed class NodeNameScriptTests
{
    private const string Host = "cache-1.cache.shop.svc.cluster.local";

    [Theory]
    [InlineData(0, Host)]
    [InlineData(3, Host)]
    [InlineData(100, "/etc/hosts is empty")]
    public async Task A_node_never_announces_its_short_name_because_the_hosts_file_is_empty(int emptyReads, string expected)
    {
        var script = $$"""
            NODE=cache-1 AGENT_DIRECTORY=/agent retries=0
            sleep() { retries=$((retries + 1)); }
            cat() { [ $retries -lt {{emptyReads}} ] || printf '127.0.0.1\tlocalhost\n10.0.0.5\t{{Host}}\tcache-1\n'; }
            (
            {{NodeScript.Read("node.sh")}}
            echo "$announced_host"
            ) || true
            """;

        Assert.StartsWith(expected, await Tool.RunAsync("sh", ["-c", script]), StringComparison.Ordinal);
    }
}
