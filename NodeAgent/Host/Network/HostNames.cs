using System.Globalization;
using System.Net;
using NodeAgent.Core.Nodes;
using NodeAgent.Host.Common;

namespace NodeAgent.Host.Network;

/// <summary>Maps the names of nodes, such as <c>cache-1</c>, to their host names.</summary>
/// <param name="topology">The name of the topology.</param>
/// <param name="environment">Returns the value of an environment variable.</param>
/// <param name="domain">The domain of a pod's namespace, such as <c>shop.svc.cluster.local</c>, or null.</param>
internal sealed class HostNames(string topology, Func<string, string?> environment, string? domain = null)
{
    /// <summary>The time to wait for /etc/hosts, which the kubelet rewrites whenever it starts one of the pod's containers.</summary>
    private static readonly TimeSpan HostsTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan HostsInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Gets the pod's addresses from /etc/hosts. DNS can still have those of the previous pod.</summary>
    public IReadOnlyList<IPAddress> PodAddresses { get; private init; } = [];

    public static string GetGroup(string node) => node[..Math.Max(0, node.LastIndexOf('-'))];

    /// <summary>Finds the node's domain, if it runs in a pod of a StatefulSet.</summary>
    /// <exception cref="StartException">The pod's host name is unknown.</exception>
    public static async Task<HostNames> LoadAsync(string node, string topology, Func<string, string?> environment)
    {
        if (string.IsNullOrEmpty(environment("AGENT_DIRECTORY")))
        {
            return new(topology, environment);
        }

        for (var deadline = new Deadline(HostsTimeout); !deadline.HasPassed; await Task.Delay(HostsInterval))
        {
            if (SmallFile.TryRead("/etc/hosts") is { Length: > 0 } hosts)
            {
                var prefix = $"{node}.{GetGroup(node)}.";
                var own = hosts.Split('\n').Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
                    .Where(words => words.Length > 1 && words[1].StartsWith(prefix, StringComparison.Ordinal))
                    .Where(words => IPAddress.TryParse(words[0], out _)).ToList();
                return new(topology, environment, own.FirstOrDefault()?[1][prefix.Length..])
                {
                    PodAddresses = [.. own.Select(words => IPAddress.Parse(words[0]))],
                };
            }
        }

        throw new StartException("/etc/hosts is empty, so the pod's host name is unknown. Delete the pod.");
    }

    /// <summary>Returns the host name of a node. On Kubernetes, it's fully qualified, so that it resolves in every namespace.</summary>
    public string GetHost(string node)
    {
        var group = GetGroup(node);
        var hosts = environment(group == topology ? "NODE_SERVERS" : "NODE_SENTINELS")?.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return int.TryParse(node.AsSpan(node.LastIndexOf('-') + 1), CultureInfo.InvariantCulture, out var number)
            && hosts?.ElementAtOrDefault(number - 1) is { } host
                ? host
                : domain is null ? node : $"{node}.{group}.{domain}";
    }
}
