using System.Text.RegularExpressions;
using k8s;
using k8s.Models;
using RedisTopologies.Hosting.Publishing.Application;
using static RedisTopologies.Hosting.Publishing.Kubernetes.CommonObjects;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>Creates the NetworkPolicy that limits which pods can connect to a group of nodes.</summary>
/// <remarks>
/// The policy is opt-in because no default is safe for an existing deployment. A strict policy would cut off clients that the AppHost
/// doesn't know about. A permissive one would open up a namespace that denies traffic by default, because policies are additive.
/// </remarks>
internal static partial class NetworkPolicyObjects
{
    private const string NamespaceLabel = "kubernetes.io/metadata.name";

    /// <summary>Adds the policy if it's enabled. Any container port other than the Redis ports counts as a metrics port.</summary>
    public static void AddTo(NodeWorkload workload, PublicationLog log)
    {
        var (options, group, topology) = (workload.Options, workload.Group, workload.Topology);
        if (options.NetworkPolicy != true)
        {
            if (options.ClientNamespaces.Count + options.ScraperNamespaces.Count > 0)
            {
                log.WarnIgnored(topology.Topology.Name, "The list of allowed namespaces", "Set the NetworkPolicy option to true.");
            }

            return;
        }

        var apps = workload.Application.Services.Where(app => IsClient(app, topology)).Select(app => app.HostName).ToArray();
        var label = $"{topology.Groups[0].Name}-client";
        string[] clients = [.. apps, $"pods with the label {label}=true", .. options.ClientNamespaces.Select(name => $"namespace {name}")];
        log.Info(topology.Topology.Name, $"The NetworkPolicy allows only these clients: {string.Join(", ", clients)}.");

        var metrics = workload.Pod.Containers.SelectMany(container => container.Ports ?? []).Select(port => port.ContainerPort);
        V1NetworkPolicyIngressRule[] rules =
        [
            CreateRule(group.PeerPorts.Prepend(group.Ports.Port), topology.Groups.Select(peers => SelectPods(CreateSelector(peers.Name)))),
            CreateRule(
                [group.Ports.Port],
                [
                    .. apps.Select(app => SelectPods(CreateSelector(app))),
                    SelectPods(MatchLabel(label, "true")),
                    .. options.ClientNamespaces.Select(SelectNamespace),
                ]),
            CreateRule(metrics.Except(group.Ports.All), [SelectPods(new()), .. options.ScraperNamespaces.Select(SelectNamespace)]),
        ];
        workload.Objects.Add(new V1NetworkPolicy
        {
            Metadata = new() { Name = group.Name },
            // Omit a rule without ports, because it would allow every port.
            Spec = new()
            {
                PodSelector = CreateSelector(group.Name),
                PolicyTypes = ["Ingress"],
                Ingress = [.. rules.Where(rule => rule.Ports.Count > 0)],
            },
        }.Initialize());
    }

    /// <summary>
    /// Determines whether an app is given one of the topology's host names, either by <c>WithReference</c> or in any other variable or
    /// argument.
    /// </summary>
    private static bool IsClient(PublishedService app, TopologyDeployment topology)
    {
        var hosts = topology.Groups.SelectMany(group => group.Nodes).Append(topology.PrimaryService);
        return app.Environment.Values.Concat(app.Arguments)
            .SelectMany(value => Separator().Split(string.Concat(value.Parts.Select(part => part as string ?? " "))))
            .Intersect(hosts, StringComparer.OrdinalIgnoreCase).Any();
    }

    private static V1NetworkPolicyIngressRule CreateRule(IEnumerable<int> ports, IEnumerable<V1NetworkPolicyPeer> sources) =>
        new() { Ports = [.. ports.Select(port => new V1NetworkPolicyPort { Port = port })], FromProperty = [.. sources] };

    private static V1NetworkPolicyPeer SelectPods(V1LabelSelector selector) => new() { PodSelector = selector };

    private static V1NetworkPolicyPeer SelectNamespace(string name) => new() { NamespaceSelector = MatchLabel(NamespaceLabel, name) };

    private static V1LabelSelector MatchLabel(string key, string value) =>
        new() { MatchLabels = new Dictionary<string, string>(StringComparer.Ordinal) { [key] = value } };

    /// <summary>Matches a character that can't be part of a DNS label.</summary>
    [GeneratedRegex("[^-A-Za-z0-9]", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Separator();
}
