using System.Net;

namespace RedisTopologies.Hosting.Configuration;

/// <summary>The settings of a topology, which the WithX extensions change.</summary>
internal sealed class TopologySettings
{
    public const string RedisExecutable = "redis-server";
    public const string ValkeyExecutable = "valkey-server";

    /// <summary>The program in the image that RaftNode's Dockerfile makes, and the user that it runs as there.</summary>
    private const string RaftNodeInImage = "/app/RaftNode";
    private const int UserOfRaftNode = 999;

    /// <summary>The image and version of Aspire's own AddRedis; the engine knows the registry.</summary>
    public static readonly ContainerImage RedisImage = new("redis", "8.6");

    public RedisRuntime Runtime { get; set; } = RedisRuntime.Auto;

    /// <summary>The image of containers, or null for a server that no image is known of.</summary>
    public ContainerImage? Image { get; set; } = RedisImage;

    /// <summary>
    /// The server's executable: on this machine a name on the PATH, a path, or that of an assembly; in an image its file name.
    /// </summary>
    public string Executable { get; set; } = RedisExecutable;

    /// <summary>True for RaftNode as the server, false for never, null for RaftNode where the machine can not run Redis.</summary>
    public bool? RaftNode { get; set; }

    /// <summary>The server's executable inside the image.</summary>
    public string CommandInContainer => RaftNode == true ? RaftNodeInImage : Path.GetFileName(Executable);

    /// <summary>
    /// The image of published nodes: that of containers, else one that has the name of the program and that its operator builds.
    /// </summary>
    public ContainerImage PublishedImage => Image ?? new(Path.GetFileName(CommandInContainer).ToLowerInvariant(), "latest");

    /// <summary>
    /// The user of a server whose image does not start as root, or null. Its configuration must be readable for that user.
    /// </summary>
    public int? ContainerUser => RaftNode == true ? UserOfRaftNode : null;

    /// <summary>The port of the first node; the others follow it. Null for free ports.</summary>
    public int? FirstPort { get; set; }

    /// <summary>The port of the relay that leads to the primary, or null for a free port.</summary>
    public int? RelayPort { get; set; }

    /// <summary>
    /// The port of the managed service that the topology stands for, or null. The first node has it where it is free, and programs get that
    /// node alone.
    /// </summary>
    public int? ServicePort { get; set; }

    /// <summary>True for TLS alone, false for none, null for TLS beside the clear ports where there is a developer certificate.</summary>
    public bool? Tls { get; set; }

    public List<TopologyUser> Users { get; } = [];

    /// <summary>The address that the nodes announce, or null for the default of the runtime.</summary>
    public IPAddress? AnnounceAddress { get; set; }

    /// <summary>The directory in which the data is kept over restarts of the AppHost: a full path, or null.</summary>
    public string? DataDirectory { get; set; }

    /// <summary>Whether containers keep their data in volumes of their own; processes keep it in <see cref="DataDirectory"/>.</summary>
    public bool UseDataVolumes { get; set; }

    /// <summary>The beginning of the names of those volumes, or null for generated ones.</summary>
    public string? VolumeName { get; set; }

    /// <summary>The interval at which the servers save snapshots beside their append-only file, or null for never.</summary>
    public SnapshotInterval? Snapshots { get; set; }

    /// <summary>The paths of the Redis modules that the data nodes load.</summary>
    public List<string> Modules { get; } = [];

    /// <summary>Further lines of redis.conf for the servers that hold data.</summary>
    public List<KeyValuePair<string, string>> Configuration { get; } = [];

    /// <summary>
    /// The time that a node stays silent before a sentinel takes it for down: short, since on one machine silence means death.
    /// <see cref="RedisLib.Administration.TopologySpecification.DownAfter"/> says why it is not shorter.
    /// </summary>
    public TimeSpan DownAfter { get; set; } = TimeSpan.FromMilliseconds(1500);

    /// <summary>The time that a failover of the sentinels may take before another is tried.</summary>
    public TimeSpan FailoverTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The time that a cluster node stays silent before its peers take it for down. Servers need up to 1.5 times as long to notice, and up
    /// to 1.9 s more to agree and to elect: with this the shard of a dead master is writable again within 4.5 s, with 2 s not always.
    /// </summary>
    public TimeSpan ClusterNodeTimeout { get; set; } = TimeSpan.FromMilliseconds(1500);

    /// <summary>The user's lines of redis.conf for the data nodes, including those that load modules.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> ExtraLines() =>
    [
        .. Modules.Distinct(StringComparer.Ordinal).Select(path => KeyValuePair.Create("loadmodule", ConfigurationText.Quote(path))),
        .. Configuration,
    ];

    public bool KeepsData => DataDirectory is not null;

    /// <summary>Stores the data in volumes, or for process nodes in a directory next to the AppHost.</summary>
    public void UseDefaultStorage(string appHostDirectory, string topology) =>
        (DataDirectory, UseDataVolumes) = (Path.Combine(appHostDirectory, ".aspire", "redis", topology), true);

    /// <summary>Between machines a silence of a second is no death yet, and a failover costs more than it saves.</summary>
    public void TolerateNetworks()
    {
        DownAfter = ClusterNodeTimeout = TimeSpan.FromSeconds(5);
        FailoverTimeout = TimeSpan.FromSeconds(30);
    }
}

/// <summary>The interval at which a server saves a snapshot of its data.</summary>
/// <param name="Time">The time between two.</param>
/// <param name="Changes">The changes without which none is saved.</param>
internal sealed record SnapshotInterval(TimeSpan Time, long Changes)
{
    /// <summary>The interval of Aspire's AddRedis.</summary>
    public static readonly TimeSpan Default = TimeSpan.FromMinutes(1);
}

/// <summary>A container image by name and tag.</summary>
/// <param name="Name">With the registry where it is not the default one, such as <c>registry.example/redis</c>.</param>
/// <param name="Tag">Such as <c>8.6</c>.</param>
internal sealed record ContainerImage(string Name, string Tag)
{
    public override string ToString() => $"{Name}:{Tag}";
}
