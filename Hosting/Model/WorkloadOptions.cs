namespace Aspire.Hosting.ApplicationModel;

/// <summary>Configures the resources, scheduling and security of a published topology, project or container.</summary>
/// <remarks>
/// All options apply to Kubernetes. The CPU limit and the memory options also apply to Docker Compose, and <see cref="RuntimeImage"/> to
/// every target. Quantities use the Kubernetes notation, such as <c>500m</c> for half a CPU core and <c>2Gi</c> for 2 GiB.
/// </remarks>
[AspireExport(ExposeProperties = true)]
public sealed class WorkloadOptions
{
    /// <summary>Gets or sets the CPU request of each data node or app replica. Defaults to <c>100m</c> for nodes and projects.</summary>
    public string? CpuRequest { get; set; }

    /// <summary>Gets or sets the maximum CPU usage of each node or app replica. By default, there is no limit.</summary>
    public string? CpuLimit { get; set; }

    /// <summary>
    /// Gets or sets the memory to reserve for each data node or app replica. Defaults to <see cref="MemoryLimit"/> or, if there is no
    /// limit, to <c>256Mi</c> for nodes and <c>128Mi</c> for projects.
    /// </summary>
    public string? MemoryRequest { get; set; }

    /// <summary>Gets or sets the maximum memory usage of each data node or app replica. By default, there is no limit.</summary>
    public string? MemoryLimit { get; set; }

    /// <summary>Gets or sets the size of each persistent volume of the data nodes or the app. Defaults to <c>8Gi</c>.</summary>
    public string? StorageSize { get; set; }

    /// <summary>Gets or sets the storage class of the persistent volumes. Defaults to the cluster's default storage class.</summary>
    public string? StorageClass { get; set; }

    /// <summary>
    /// Gets the taints that the pods tolerate, each in the format <c>key[=value][:effect]</c>, such as <c>dedicated=redis:NoSchedule</c>.
    /// </summary>
    public IList<string> Tolerations { get; } = [];

    /// <summary>Gets the labels that a machine must have to run the pods.</summary>
    public IDictionary<string, string> NodeSelector { get; } = new SortedDictionary<string, string>(StringComparer.Ordinal);

    /// <summary>Gets the names of existing Secrets that hold the credentials for pulling images.</summary>
    public IList<string> ImagePullSecrets { get; } = [];

    /// <summary>
    /// Gets or sets the number of machines that a topology's nodes must be spread over. While fewer machines are available, such as during
    /// a drain, a displaced pod waits instead of joining another node's machine. By default, any number of machines is accepted.
    /// </summary>
    public int? MinMachines { get; set; }

    /// <summary>
    /// Gets or sets whether a topology's pods stay pending if they can't be spread evenly over the available machines. By default, an
    /// even spread is only preferred, unless <see cref="MinMachines"/> is set.
    /// </summary>
    public bool? RequireSpread { get; set; }

    /// <summary>
    /// Gets or sets the time, from 60 to 14,400 seconds, that a node's pod can take to stop. A node that is removed by a resize uses this
    /// time to hand over its data. Defaults to 3,600.
    /// </summary>
    public int? GracePeriodSeconds { get; set; }

    /// <summary>
    /// Gets or sets the image, including its tag, from which a topology's nodes get the .NET runtime for their agents. Set it to use a
    /// mirror of the default image, <c>mcr.microsoft.com/dotnet/runtime:11.0</c>. This option applies to every target.
    /// </summary>
    public string? RuntimeImage { get; set; }

    /// <summary>
    /// Gets or sets the image, including its tag, of the container that connects each node of a topology to the Kubernetes API. Defaults
    /// to the node's own image.
    /// </summary>
    public string? AgentImage { get; set; }

    /// <summary>Gets or sets the redis_exporter image, including its tag, for a topology that is published with monitoring.</summary>
    public string? ExporterImage { get; set; }

    /// <summary>Gets or sets the OpenTelemetry Collector image, including its tag, for a topology that has an OTLP endpoint.</summary>
    public string? CollectorImage { get; set; }

    /// <summary>
    /// Gets or sets whether an app meets the "restricted" Pod Security Standard, with a read-only root file system and no service account
    /// token. Defaults to <see langword="true"/> for projects and <see langword="false"/> for containers. Nodes are always restricted.
    /// </summary>
    public bool? Restricted { get; set; }

    /// <summary>
    /// Gets or sets the ID of the user that a <see cref="Restricted"/> app runs as. Defaults to 1654, the non-root user of the .NET images.
    /// </summary>
    public int? RunAsUser { get; set; }

    /// <summary>
    /// Gets or sets whether a NetworkPolicy limits access to a topology to its own nodes, the apps that reference it, pods with the label
    /// <c>{name}-client=true</c>, and <see cref="ClientNamespaces"/>. Defaults to <see langword="false"/>.
    /// </summary>
    public bool? NetworkPolicy { get; set; }

    /// <summary>Gets the namespaces whose pods the <see cref="NetworkPolicy"/> allows to connect to the topology.</summary>
    public IList<string> ClientNamespaces { get; } = [];

    /// <summary>
    /// Gets the namespaces whose pods the <see cref="NetworkPolicy"/> allows to scrape metrics, in addition to the topology's namespace.
    /// </summary>
    public IList<string> ScraperNamespaces { get; } = [];
}
