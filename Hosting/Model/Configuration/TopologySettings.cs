using System.Net;

namespace RedisTopologies.Hosting.Model.Configuration;

/// <summary>Holds the settings of a topology, which are configured by the <c>With...</c> extension methods.</summary>
internal sealed class TopologySettings
{
    public const string RedisExecutable = "redis-server";
    public const string ValkeyExecutable = "valkey-server";
    public const string RedisImageName = "redis";
    public const string ValkeyImageName = "valkey/valkey";
    public const int MaxSpareNodes = 100;

    /// <summary>The path of the executable in the image built by RaftNode's Dockerfile.</summary>
    private const string RaftNodeContainerPath = "/app/RaftNode";
    private const int RaftNodeUserId = 999;

    /// <summary>
    /// The default Redis image, which is the same image and tag that Aspire's <c>AddRedis</c> uses. The registry is added only to
    /// local containers.
    /// </summary>
    public static readonly ContainerImage RedisImage = new(RedisImageName, "8.6");

    public RedisRuntime Runtime { get; set; } = RedisRuntime.Auto;

    /// <summary>Gets or sets the container image, or null if the server has no known image.</summary>
    public ContainerImage? Image { get; set; } = RedisImage;

    /// <summary>
    /// Gets or sets the server executable: a name on the PATH, or the path of an executable or .NET assembly. Containers use only the file
    /// name.
    /// </summary>
    public string Executable { get; set; } = RedisExecutable;

    /// <summary>Gets or sets whether the nodes run RaftNode. If null, RaftNode is used only when Redis can't run on this machine.</summary>
    public bool? RaftNode { get; set; }

    /// <summary>Gets the server executable inside the container image.</summary>
    public string CommandInContainer => RaftNode == true ? RaftNodeContainerPath : Path.GetFileName(Executable);

    /// <summary>
    /// Gets the image for published nodes. If no image is set, this is an image named after the executable, which the operator must build.
    /// </summary>
    public ContainerImage PublishedImage => Image ?? new(Path.GetFileName(CommandInContainer).ToLowerInvariant(), "latest");

    /// <summary>
    /// Gets the user ID that the server runs as in its container, or null if the image starts as root. The configuration files must be
    /// readable by this user.
    /// </summary>
    public int? ContainerUser => RaftNode == true ? RaftNodeUserId : null;

    /// <summary>Gets or sets the first of the consecutive ports assigned to the nodes, or null to use free ports.</summary>
    public int? FirstPort { get; set; }

    /// <summary>Gets or sets the port of the relay that forwards to the primary, or null to use a free port.</summary>
    public int? RelayPort { get; set; }

    /// <summary>
    /// Gets or sets the port of the managed service that the topology emulates, or null. When set, the first node uses this port if it is
    /// free, and apps receive only that node's address.
    /// </summary>
    public int? ServicePort { get; set; }

    /// <summary>
    /// Gets or sets the TLS mode: true for TLS only, false for no TLS, or null to enable TLS alongside the non-TLS ports when a developer
    /// certificate is available.
    /// </summary>
    public bool? Tls { get; set; }

    /// <summary>Gets or sets a value indicating whether the nodes run behind the relay that injects network faults.</summary>
    public bool FaultInjection { get; set; }

    /// <summary>Gets or sets a value indicating whether the topology and its nodes have the <c>repl</c> command.</summary>
    public bool HasRepl { get; set; }

    /// <summary>Gets or sets the number of spare nodes, or null for the number that the topology was added with.</summary>
    public int? SpareNodes { get; set; }

    public List<TopologyUser> Users { get; } = [];

    /// <summary>Gets or sets the address that the nodes announce, or null to use the default for the runtime.</summary>
    public IPAddress? AnnounceAddress { get; set; }

    /// <summary>
    /// Gets or sets the full path of the directory in which data is persisted across AppHost restarts, or null if the data is temporary.
    /// </summary>
    public string? DataDirectory { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether each container node stores its data in a volume. Process nodes use
    /// <see cref="DataDirectory"/> regardless.
    /// </summary>
    public bool UseDataVolumes { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether the storage was configured on the topology itself, rather than copied from <c>AddRedis</c>.
    /// </summary>
    public bool HasOwnStorage { get; set; }

    /// <summary>Gets or sets the prefix of the data volume names, or null to generate the names.</summary>
    public string? VolumeName { get; set; }

    /// <summary>Gets or sets the interval at which the servers save snapshots, or null if they use only the append-only file.</summary>
    public SnapshotInterval? Snapshots { get; set; }

    /// <summary>Gets the paths of the Redis modules that the data nodes load.</summary>
    public List<string> Modules { get; } = [];

    /// <summary>Gets the additional redis.conf settings for the data nodes.</summary>
    public List<KeyValuePair<string, string>> Configuration { get; } = [];

    /// <summary>Gets or sets the time a node must be unresponsive before a sentinel considers it down.</summary>
    /// <remarks>
    /// The default is short because a local node that doesn't respond has almost certainly crashed. See
    /// <see cref="RedisLib.Administration.TopologySpecification.DownAfter"/> for why it isn't shorter.
    /// </remarks>
    public TimeSpan DownAfter { get; set; } = TimeSpan.FromMilliseconds(1500);

    /// <summary>Gets or sets the time allowed for a Sentinel failover before it is retried.</summary>
    public TimeSpan FailoverTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets or sets the time a cluster node must be unresponsive before its peers consider it down.</summary>
    /// <remarks>
    /// Failure detection takes up to 1.5 times this value, and the election takes up to 1.9 seconds more. With the default, the shard of a
    /// failed master is writable again within 4.5 seconds. A value of 2 seconds doesn't always meet that target.
    /// </remarks>
    public TimeSpan ClusterNodeTimeout { get; set; } = TimeSpan.FromMilliseconds(1500);

    /// <summary>Gets or sets the number of replicas that a master requires to accept writes, or 0 if it requires none.</summary>
    public int MinReplicasToWrite { get; set; }

    /// <summary>Gets or sets the lag above which a replica doesn't count toward <see cref="MinReplicasToWrite"/>.</summary>
    public int MinReplicasMaxLagSeconds { get; set; } = MinReplicas.DefaultMaxLagSeconds;

    /// <summary>
    /// Gets or sets how long a topology waits for a node that may have the newest data before it promotes another node, or null to wait
    /// indefinitely.
    /// </summary>
    public TimeSpan? AvailabilityAfter { get; set; }

    /// <summary>Gets or sets the backup of the published nodes. The value is null if there is no backup, and in run mode.</summary>
    public PublishedBackup? Backup { get; set; }

    /// <summary>Gets or sets the monitoring of the published nodes, or null if the AppHost didn't request it.</summary>
    public MonitoringSettings? Monitoring { get; set; }

    /// <summary>Returns the user-specified redis.conf settings for the data nodes, including modules and required replicas.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> GetExtraLines() =>
    [
        .. Modules.Distinct(StringComparer.Ordinal).Select(path => KeyValuePair.Create("loadmodule", ConfigFileBuilder.Quote(path))),
        .. GetMinReplicasLines(),
        .. Configuration,
        .. Backup is null ? [] : new KeyValuePair<string, string>[] { new(PublishedBackup.Setting, Backup.Location) },
    ];

    /// <summary>Returns the last value of a <see cref="Configuration"/> setting, unquoted and in lowercase, or null.</summary>
    public string? GetConfigurationValue(string key) => Configuration
        .FindLast(line => string.Equals(line.Key, key, StringComparison.OrdinalIgnoreCase)).Value?.Trim('"', '\'').ToLowerInvariant();

    public bool PersistsData => DataDirectory is not null;

    /// <summary>
    /// Configures the topology to store its data in volumes or, for process nodes, under <c>.aspire/redis</c> in the AppHost directory.
    /// </summary>
    public void UseDefaultStorage(string appHostDirectory, string topology) =>
        (DataDirectory, UseDataVolumes) = (Path.Combine(appHostDirectory, ".aspire", "redis", topology), true);

    /// <summary>Stores the data in a directory. A relative path starts from the AppHost's directory.</summary>
    public void UseDirectory(string appHostDirectory, string path) =>
        (DataDirectory, UseDataVolumes) = (Path.GetFullPath(path, appHostDirectory), false);

    /// <summary>
    /// Increases the failure detection timeouts for nodes on separate machines, so that a brief network delay doesn't trigger a failover.
    /// </summary>
    public void UseNetworkTimeouts()
    {
        DownAfter = ClusterNodeTimeout = TimeSpan.FromSeconds(5);
        FailoverTimeout = TimeSpan.FromSeconds(30);
    }

    private KeyValuePair<string, string>[] GetMinReplicasLines() => MinReplicasToWrite == 0
        ? []
        : [new(MinReplicas.ReplicasSetting, $"{MinReplicasToWrite}"), new(MinReplicas.MaxLagSetting, $"{MinReplicasMaxLagSeconds}")];
}

/// <summary>Specifies when a server saves a snapshot of its data.</summary>
/// <param name="Time">The interval between snapshots.</param>
/// <param name="Changes">The minimum number of changes required to trigger a snapshot.</param>
internal sealed record SnapshotInterval(TimeSpan Time, long Changes)
{
    /// <summary>The default snapshot interval, which matches Aspire's Redis integration.</summary>
    public static readonly TimeSpan Default = TimeSpan.FromMinutes(1);
}

/// <summary>Identifies a container image by name and tag.</summary>
/// <param name="Name">The image name, including the registry if it isn't the default, such as <c>registry.example/redis</c>.</param>
/// <param name="Tag">The image tag, such as <c>8.6</c>.</param>
internal sealed record ContainerImage(string Name, string Tag)
{
    public override string ToString() => $"{Name}:{Tag}";
}
