using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Publishing.Agent;

namespace RedisTopologies.Hosting.Publishing.Compose;

/// <summary>Generates the Compose service that copies the .NET runtime for all nodes.</summary>
/// <remarks>The service keeps running, because <c>docker compose up --wait</c> fails if a container exits.</remarks>
internal static class ComposeRuntime
{
    /// <summary>
    /// The name of the service and of its volume. The digit makes it sort before every resource, so that a loop over the sorted services
    /// starts it first.
    /// </summary>
    public const string Name = "0-node-runtime";

    public static ComposeScript Script { get; } = new(NodeRuntime.ScriptFile, NodeRuntime.Script);

    /// <summary>Returns the service, or nothing if the application has no nodes.</summary>
    /// <exception cref="DistributedApplicationException">The topologies have different runtime images.</exception>
    public static IEnumerable<(string Name, object? Service)> Create(PublishedApplication application, PublicationLog log) =>
        application.Topologies.Count == 0 ? [] :
        [
            (Name, Yaml.Map(
                ("image", GetImage(application, log)),
                // A new volume belongs to root.
                ("user", "0"),
                ("entrypoint", (string[])["/bin/sh", $"{NodeGroup.ScriptDirectory}/{NodeRuntime.ScriptFile}", NodeRuntime.Stay]),
                ("volumes", (string[])[$"{Name}:{NodeRuntime.Directory}", Script.Mount]),
                ("healthcheck", Yaml.Map(
                    ("test", (string[])["CMD", "test", "-e", NodeRuntime.MarkerFile]),
                    ("interval", "5s"),
                    ("timeout", "5s"),
                    ("start_period", ComposeWriter.StartPeriod))),
                ("restart", ComposeWriter.RestartPolicy))),
        ];

    /// <summary>
    /// Returns the dependencies of a node. Only a single server has one, so that starting it, or an app that waits for it, is enough.
    /// Compose can recreate all dependents of a service at once, and version 1 can't extend a service that has dependencies.
    /// </summary>
    public static string[] GetDependencies(TopologyDeployment topology) => topology.Groups is [{ Nodes.Count: 1 }] ? [Name] : [];

    private static string GetImage(PublishedApplication application, PublicationLog log)
    {
        var topologies = application.Topologies.Select(deployment => deployment.Topology).ToArray();
        var configured = topologies.Select(topology => application.Workloads[topology.Name].RuntimeImage).OfType<string>()
            .Distinct(StringComparer.Ordinal).ToArray();
        return configured.Length <= 1
            ? topologies.Select(topology => RuntimeImage.Choose(configured.FirstOrDefault(), topology, log)).ToArray()[0]
            : throw new DistributedApplicationException(
                $"In Docker Compose, all topologies share one runtime, but they specify the images {string.Join(" and ", configured)}. "
                + $"Give them the same {nameof(WorkloadOptions.RuntimeImage)}.");
    }
}
