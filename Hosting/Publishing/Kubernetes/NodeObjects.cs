using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>
/// Creates the Kubernetes objects for a group of nodes: a StatefulSet, headless Services and a PodDisruptionBudget that allows only one
/// node to be evicted at a time.
/// </summary>
internal static class NodeObjects
{
    /// <summary>The initial size of each node's volume. Most storage classes allow a claim to be expanded later.</summary>
    private const string VolumeSize = "8Gi";

    /// <summary>
    /// The maximum length of a StatefulSet name. Kubernetes appends pod and revision suffixes to the name and stores the result in labels,
    /// which are limited to 63 characters.
    /// </summary>
    private const int LongestName = 52;

    /// <summary>The grace period, in seconds, for a node to fail over, send remaining writes to its replicas and exit.</summary>
    private const int StopSeconds = 60;

    /// <summary>
    /// The startup probe interval, in seconds. Together with the failure threshold, this gives a server 10 minutes to start.
    /// </summary>
    private const int StartupPeriodSeconds = 2;
    private const int StartupFailures = 300;

    public static IEnumerable<object> Of(TopologyDeployment topology, NodeGroup group, PublishedSecrets secrets)
    {
        PublishedName.Demand(group.Name, LongestName, "a Kubernetes StatefulSet");
        var labels = Yaml.Map(("app.kubernetes.io/name", group.Name));
        yield return Headless(group.Name, labels, group);
        foreach (var node in group.Nodes)
        {
            // Create a Service for each node, so that apps and other nodes can use the same host names as on the other targets.
            yield return Headless(node, Yaml.Map(("statefulset.kubernetes.io/pod-name", node)), group);
        }

        if (group.Nodes.Count > 1)
        {
            yield return Yaml.Map(
                ("apiVersion", "policy/v1"),
                ("kind", "PodDisruptionBudget"),
                ("metadata", Yaml.Map(("name", group.Name))),
                ("spec", Yaml.Map(("maxUnavailable", 1), ("selector", Yaml.Map(("matchLabels", labels))))));
        }

        yield return Yaml.Map(
            ("apiVersion", "apps/v1"),
            ("kind", "StatefulSet"),
            ("metadata", Yaml.Map(("name", group.Name), ("labels", labels))),
            ("spec", Yaml.Map(
                ("serviceName", group.Name),
                ("replicas", group.Nodes.Count),
                ("ordinals", Yaml.Map(("start", 1))),
                // Start all pods in parallel, because the first pod can't become ready without the others. Updates still replace one pod at
                // a time.
                ("podManagementPolicy", "Parallel"),
                ("minReadySeconds", 5),
                ("selector", Yaml.Map(("matchLabels", labels))),
                ("template", Yaml.Map(("metadata", Yaml.Map(("labels", labels))), ("spec", PodOf(topology, group, secrets, labels)))),
                ("volumeClaimTemplates", (object[])[Yaml.Map(("metadata", Yaml.Map(("name", "data"))), ("spec", ClaimOf(VolumeSize)))]))));
    }

    /// <summary>Creates the spec for a persistent volume claim with the ReadWriteOnce access mode.</summary>
    public static object ClaimOf(string size) =>
        Yaml.Map(("accessModes", (string[])["ReadWriteOnce"]), ("resources", Yaml.Map(("requests", Yaml.Map(("storage", size))))));

    /// <summary>
    /// Creates a headless Service. The Service also publishes the addresses of pods that aren't ready, because nodes must find each other
    /// before they can become ready.
    /// </summary>
    private static object Headless(string name, object selector, NodeGroup group) => Yaml.Map(
        ("apiVersion", "v1"),
        ("kind", "Service"),
        ("metadata", Yaml.Map(("name", name))),
        ("spec", Yaml.Map(
            ("clusterIP", "None"),
            ("publishNotReadyAddresses", true),
            ("selector", selector),
            ("ports", group.Ports.All.Select((port, index) =>
                Yaml.Map(("name", index == 0 ? "redis" : "bus"), ("port", port))).ToArray()))));

    private static object PodOf(TopologyDeployment topology, NodeGroup group, PublishedSecrets secrets, object labels) => Yaml.Map(
        ("terminationGracePeriodSeconds", StopSeconds),
        ("enableServiceLinks", false),
        ("securityContext", Yaml.Map(
            ("runAsNonRoot", true),
            ("runAsUser", group.User),
            ("runAsGroup", group.User),
            ("fsGroup", group.User),
            ("fsGroupChangePolicy", "OnRootMismatch"))),
        ("affinity", Yaml.Map(("podAntiAffinity", Yaml.Map(("preferredDuringSchedulingIgnoredDuringExecution", (object[])[Yaml.Map(
            ("weight", 100),
            ("podAffinityTerm", Yaml.Map(
                ("topologyKey", "kubernetes.io/hostname"), ("labelSelector", Yaml.Map(("matchLabels", labels))))))]))))),
        ("containers", (object[])[Yaml.Map(
            ("name", "redis"),
            ("image", group.Image),
            ("command", group.Command()),
            ("env", (object[])[
                Yaml.Map(("name", NodeGroup.NameVariable), ("valueFrom", Yaml.Map(("fieldRef", Yaml.Map(("fieldPath", "metadata.name")))))),
                .. topology.Secrets.Select(secret => secrets.Variable(secret.Key, secret.Value)),
            ]),
            ("ports", group.Ports.All.Select(port => Yaml.Map(("containerPort", port))).ToArray()),
            // The startup and liveness probes check only that the server responds. Loading data or waiting for other nodes must not cause a
            // restart.
            ("startupProbe", Probe(group, NodeScript.Alive, StartupPeriodSeconds, StartupFailures)),
            ("livenessProbe", Probe(group, NodeScript.Alive, periodSeconds: 10, failures: 6)),
            ("readinessProbe", Probe(group, NodeScript.Ready, periodSeconds: 5, failures: 3)),
            ("resources", Yaml.Map(("requests", Yaml.Map(("cpu", "100m"), ("memory", "256Mi"))))),
            ("securityContext", Yaml.Map(("allowPrivilegeEscalation", false), ("capabilities", Yaml.Map(("drop", (string[])["ALL"]))))),
            ("volumeMounts", (object[])[
                Yaml.Map(("name", "data"), ("mountPath", NodeConfiguration.ContainerDataDirectory)),
                Yaml.Map(("name", "topology"), ("mountPath", NodeGroup.ScriptDirectory)),
            ]))]),
        ("volumes", (object[])[Yaml.Map(("name", "topology"), ("configMap", Yaml.Map(("name", group.Name))))]));

    private static object Probe(NodeGroup group, string question, int periodSeconds, int failures) => Yaml.Map(
        ("exec", Yaml.Map(("command", group.Command(question)))),
        ("periodSeconds", periodSeconds),
        ("timeoutSeconds", 5),
        ("failureThreshold", failures));
}
