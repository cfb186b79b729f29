using System.Net;
using Microsoft.Extensions.Configuration;
using RedisTopologies.Hosting.Configuration;

namespace Aspire.Hosting;

/// <summary>Settings of a Redis topology.</summary>
/// <remarks>
/// The nodes are created when the application starts. If you read <see cref="RedisTopologyResource.Nodes"/> earlier to customize a node,
/// apply all settings first: a later setting replaces the nodes.
/// </remarks>
public static class RedisTopologySettingsExtensions
{
    /// <summary>Sets the password of every node. Without this there is a generated one; with null there is none.</summary>
    /// <param name="builder">The topology.</param>
    /// <param name="password">The parameter that holds the password; no commas, spaces or control characters. Null for no password.</param>
    [AspireExport]
    public static IResourceBuilder<T> WithPassword<T>(this IResourceBuilder<T> builder, IResourceBuilder<ParameterResource>? password)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Resource.Handle?.ApplyChanges();
        builder.Resource.PasswordParameter = password?.Resource;
        return builder;
    }

    /// <summary>
    /// Encrypts all connections of clients and between the nodes, and leaves no clear port. The nodes have the trusted developer
    /// certificate, else one that is made for the run; published nodes get theirs as parameters.
    /// </summary>
    /// <remarks>Without this call, TLS comes on beside the clear ports where that certificate is trusted, but not with sentinels.</remarks>
    /// <param name="builder">The topology.</param>
    /// <param name="enabled">False for no TLS on any machine.</param>
    [AspireExport]
    public static IResourceBuilder<T> WithTls<T>(this IResourceBuilder<T> builder, bool enabled = true)
        where T : RedisTopologyResource => Change(builder, settings => settings.Tls = enabled);

    /// <summary>Sets whether the nodes run as containers, as processes, or as this machine allows.</summary>
    [AspireExport]
    public static IResourceBuilder<T> WithRuntime<T>(this IResourceBuilder<T> builder, RedisRuntime runtime)
        where T : RedisTopologyResource => Change(builder, settings => settings.Runtime = runtime);

    /// <summary>Sets the image of container nodes. It must hold Redis 7 or newer, or Valkey.</summary>
    /// <param name="builder">The topology.</param>
    /// <param name="image">The image's name, with its registry where that is not the default one.</param>
    /// <param name="tag">The image's tag.</param>
    [AspireExport]
    public static IResourceBuilder<T> WithImage<T>(this IResourceBuilder<T> builder, string image, string tag = "latest")
        where T : RedisTopologyResource
    {
        ArgumentException.ThrowIfNullOrEmpty(image);
        ArgumentException.ThrowIfNullOrEmpty(tag);
        return Change(builder, settings => settings.Image = new ContainerImage(image, tag));
    }

    /// <summary>Runs Valkey instead of Redis: its image, or <c>valkey-server</c> for process nodes.</summary>
    /// <param name="builder">The topology.</param>
    /// <param name="tag">The version of the image.</param>
    [AspireExport]
    public static IResourceBuilder<T> WithValkeyImage<T>(this IResourceBuilder<T> builder, string tag = "9.1")
        where T : RedisTopologyResource => Change(builder, settings =>
        {
            settings.RaftNode = null;
            settings.Image = new ContainerImage("valkey/valkey", tag);
            settings.Executable = TopologySettings.ValkeyExecutable;
        });

    /// <summary>
    /// Runs a single server, or a master with replicas, on RaftNode instead of Redis. The nodes are processes of the RaftNode that comes
    /// with this package, or containers where <see cref="WithImage"/> names an image of it.
    /// </summary>
    /// <remarks>Without this call, RaftNode runs these topologies on a machine that has neither redis-server nor containers.</remarks>
    /// <param name="builder">The topology.</param>
    /// <param name="enabled">False for Redis on every machine.</param>
    /// <exception cref="DistributedApplicationException">The topology needs the other server, as Sentinel and Cluster do.</exception>
    [AspireExport]
    public static IResourceBuilder<T> WithRaftNode<T>(this IResourceBuilder<T> builder, bool enabled = true)
        where T : RedisTopologyResource => Change(builder, _ => builder.Resource.ChooseRaftNode(enabled, nameof(WithRaftNode)));

    /// <summary>
    /// Sets the server's executable: a name on the PATH, or for process nodes the path of a program or of an assembly, which <c>dotnet</c>
    /// runs.
    /// </summary>
    [AspireExport]
    public static IResourceBuilder<T> WithExecutable<T>(this IResourceBuilder<T> builder, string executable)
        where T : RedisTopologyResource
    {
        ArgumentException.ThrowIfNullOrEmpty(executable);
        return Change(builder, settings => settings.Executable = executable);
    }

    /// <summary>
    /// Gives the nodes fixed ports: <paramref name="first"/> and those after it, in the order of the nodes' names, and for a
    /// cluster as many more for the bus. Without this the ports are free ones.
    /// </summary>
    [AspireExport]
    public static IResourceBuilder<T> WithPorts<T>(this IResourceBuilder<T> builder, int first)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(first);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(first, SettingsReader.HighestFirstPort(builder.Resource.Shape.Ports));
        return Change(builder, settings => settings.FirstPort = first);
    }

    /// <summary>Gives the nodes fixed ports as <see cref="WithPorts"/> does; null gives them free ones again.</summary>
    /// <param name="builder">The topology.</param>
    /// <param name="port">The port of the first node; those of the others follow it.</param>
    [AspireExport]
    public static IResourceBuilder<T> WithHostPort<T>(this IResourceBuilder<T> builder, int? port)
        where T : RedisTopologyResource =>
        port is { } first ? builder.WithPorts(first) : Change(builder, settings => settings.FirstPort = null);

    /// <summary>
    /// Sets the IP address that the nodes announce to each other and to clients. Without this processes announce the loopback
    /// address, and containers one of this machine that containers and programs on it both reach.
    /// </summary>
    [AspireExport]
    public static IResourceBuilder<T> WithAnnounceAddress<T>(this IResourceBuilder<T> builder, string address)
        where T : RedisTopologyResource
    {
        var parsed = IPAddress.TryParse(address, out var ip)
            ? ip
            : throw new ArgumentException($"'{address}' is not an IP address.", nameof(address));
        return Change(builder, settings => settings.AnnounceAddress = parsed);
    }

    /// <summary>Adds a line to the redis.conf of every node that holds data; it wins over what is written there already.</summary>
    /// <param name="builder">The topology.</param>
    /// <param name="key">The name of the setting, such as <c>maxmemory</c>.</param>
    /// <param name="value">The value as it stands in redis.conf, with its quotes where it needs some.</param>
    [AspireExport]
    public static IResourceBuilder<T> WithRedisConfiguration<T>(this IResourceBuilder<T> builder, string key, string value)
        where T : RedisTopologyResource
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(key);
        ArgumentNullException.ThrowIfNull(value);
        return SettingsReader.IsOneLine(key) && SettingsReader.IsOneLine(value)
            ? Change(builder, settings => settings.Configuration.Add(new(key, value)))
            : throw new ArgumentException("A setting of redis.conf is one line.", nameof(value));
    }

    /// <summary>Loads a Redis module on every data node.</summary>
    /// <param name="builder">The topology. RaftNode doesn't support modules.</param>
    /// <param name="path">
    /// The module's absolute path: in the image, such as <see cref="RedisModules.Json"/>, or on this machine for process nodes.
    /// </param>
    [AspireExport]
    public static IResourceBuilder<T> WithModule<T>(this IResourceBuilder<T> builder, string path)
        where T : RedisTopologyResource
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return Path.IsPathRooted(path) && SettingsReader.IsOneLine(path)
            ? Change(builder, settings => settings.Modules.Add(path))
            : throw new ArgumentException("The module path must be absolute and must not contain line breaks.", nameof(path));
    }

    /// <summary>
    /// Has the nodes save snapshots of their data, beside the append-only file that they have in any case. Keep the files over restarts of
    /// the AppHost with <see cref="WithDataVolume{T}(IResourceBuilder{T})"/> or <see cref="WithDataBindMount"/>.
    /// </summary>
    /// <param name="builder">
    /// The topology. A Raft group refuses it: its nodes keep every write in their log and save snapshots by themselves.
    /// </param>
    /// <param name="interval">The time between two snapshots; a minute unless set.</param>
    /// <param name="keysChangedThreshold">The changes without which none is saved.</param>
    [AspireExport]
    public static IResourceBuilder<T> WithPersistence<T>(
        this IResourceBuilder<T> builder, TimeSpan? interval = null, long keysChangedThreshold = 1)
        where T : RedisTopologyResource
    {
        var saving = new SnapshotInterval(interval ?? SnapshotInterval.Default, keysChangedThreshold);
        ArgumentOutOfRangeException.ThrowIfLessThan(saving.Time, TimeSpan.FromSeconds(1), nameof(interval));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(keysChangedThreshold);
        return Change(builder, settings => settings.Snapshots = saving);
    }

    /// <summary>Sets how quickly nodes are taken for lost. A null argument leaves its setting unchanged.</summary>
    /// <param name="builder">The topology.</param>
    /// <param name="downAfter">Sentinel: how long a node stays silent before a sentinel takes it for down; 1.5 s unless set.</param>
    /// <param name="failoverTimeout">Sentinel: how long a failover may take before another is tried; 5 s unless set.</param>
    /// <param name="clusterNodeTimeout">Cluster: how long a node stays silent before its peers take it for down; 1.5 s unless set.</param>
    [AspireExport]
    public static IResourceBuilder<T> WithFailoverTimes<T>(
        this IResourceBuilder<T> builder, TimeSpan? downAfter = null, TimeSpan? failoverTimeout = null, TimeSpan? clusterNodeTimeout = null)
        where T : RedisTopologyResource => Change(builder, settings =>
        {
            settings.DownAfter = downAfter ?? settings.DownAfter;
            settings.FailoverTimeout = failoverTimeout ?? settings.FailoverTimeout;
            settings.ClusterNodeTimeout = clusterNodeTimeout ?? settings.ClusterNodeTimeout;
        });

    /// <summary>
    /// Keeps the data, the ports and the roles of the nodes in a directory, so that the topology comes back as it was when the
    /// AppHost starts again. Without this the data lasts as long as the AppHost.
    /// </summary>
    /// <param name="builder">The topology.</param>
    /// <param name="path">The directory; a relative one starts at the AppHost's. The topology has it for itself.</param>
    [AspireExport]
    public static IResourceBuilder<T> WithDataDirectory<T>(this IResourceBuilder<T> builder, string path)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(path);
        return Change(builder, settings =>
        {
            settings.DataDirectory = Path.GetFullPath(path, builder.ApplicationBuilder.AppHostDirectory);
            settings.UseDataVolumes = false;
        });
    }

    /// <summary>Keeps the data in a directory, as <see cref="WithDataDirectory"/> does.</summary>
    /// <param name="builder">The topology.</param>
    /// <param name="source">The directory; a relative one starts at the AppHost's. The topology has it for itself.</param>
    /// <param name="isReadOnly">Must be false: the nodes keep their roles and their data there.</param>
    [AspireExport]
    public static IResourceBuilder<T> WithDataBindMount<T>(this IResourceBuilder<T> builder, string source, bool isReadOnly = false)
        where T : RedisTopologyResource
    {
        RefuseReadOnly(builder, isReadOnly, nameof(WithDataBindMount));
        return builder.WithDataDirectory(source);
    }

    /// <summary>Keeps the data in volumes, as <see cref="WithDataVolume{T}(IResourceBuilder{T})"/> does, with names of your own.</summary>
    /// <param name="builder">The topology.</param>
    /// <param name="name">The beginning of the names of the volumes; the names of the nodes follow it. Null for generated names.</param>
    /// <param name="isReadOnly">Must be false: the nodes keep their roles and their data there.</param>
    [AspireExportIgnore(Reason = "WithDataVolumeExport covers both overloads.")]
    public static IResourceBuilder<T> WithDataVolume<T>(this IResourceBuilder<T> builder, string? name, bool isReadOnly = false)
        where T : RedisTopologyResource
    {
        RefuseReadOnly(builder, isReadOnly, nameof(WithDataVolume));
        return Change(builder.WithDataVolume(), settings => settings.VolumeName = name);
    }

    /// <summary>
    /// Keeps the data as <see cref="WithDataDirectory"/> does, in a volume for each container node, and for process nodes in the
    /// directory <c>.aspire/redis</c> beside the AppHost, where the ports and the roles are kept in any case.
    /// </summary>
    [AspireExportIgnore(Reason = "WithDataVolumeExport covers both overloads.")]
    public static IResourceBuilder<T> WithDataVolume<T>(this IResourceBuilder<T> builder)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        return Change(builder, settings => settings.UseDefaultStorage(builder.ApplicationBuilder.AppHostDirectory, builder.Resource.Name));
    }

    /// <summary>Stores the data of each node in a volume, or in a directory if the nodes run as processes.</summary>
    /// <param name="builder">The topology.</param>
    /// <param name="name">The prefix of the volume names. By default, the names are generated.</param>
    [AspireExport("withDataVolume")]
    internal static IResourceBuilder<T> WithDataVolumeExport<T>(this IResourceBuilder<T> builder, string? name = null)
        where T : RedisTopologyResource => name is null ? builder.WithDataVolume() : builder.WithDataVolume(name);

    /// <summary>
    /// Reads the settings of the topology from the AppHost's configuration. A section <c>Defaults</c> beside the topology's own supplies
    /// the missing values.
    /// </summary>
    /// <param name="builder">The topology.</param>
    /// <param name="section">The topology's section, such as <c>Topologies:sentinel</c>.</param>
    /// <exception cref="DistributedApplicationException">A value is not understood; the message names the setting.</exception>
    [AspireExport]
    public static IResourceBuilder<T> WithConfiguration<T>(this IResourceBuilder<T> builder, IConfigurationSection section)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(section);
        var application = builder.ApplicationBuilder;
        var defaults = ConfigurationPath.Combine(
            ConfigurationPath.GetParentPath(section.Path) ?? section.Path, SettingsReader.DefaultsSection);
        var reader = new SettingsReader(section, application.Configuration.GetSection(defaults), application.AppHostDirectory);
        if (reader.WantsDataVolume())
        {
            builder.WithDataVolume();
        }

        if (reader.WantsRaftNode(takesDefault: builder.Resource.RunsOnEitherServer) is { } isWanted)
        {
            builder.Resource.ChooseRaftNode(isWanted, $"{section.Path}:{nameof(TopologySettings.RaftNode)}");
        }

        if (reader.Password() is { } password)
        {
            builder.Resource.PasswordParameter = password.Length == 0
                ? null
                : new ParameterResource($"{builder.Resource.Name}-password", _ => password, secret: true);
        }

        return Change(builder, settings => reader.ReadInto(settings, builder.Resource.Name, builder.Resource.Shape.Ports));
    }

    private static void RefuseReadOnly<T>(IResourceBuilder<T> builder, bool isReadOnly, string method)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (isReadOnly)
        {
            throw new DistributedApplicationException(
                $"{builder.Resource.Name}: {method} can not be read-only, since the nodes of a topology keep their roles and their data "
                + "there. Leave isReadOnly out.");
        }
    }

    private static IResourceBuilder<T> Change<T>(IResourceBuilder<T> builder, Action<TopologySettings> change)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Resource.Handle?.ApplyChanges();
        change(builder.Resource.Settings);
        builder.Resource.NodesInModel?.Reset();
        return builder;
    }
}
