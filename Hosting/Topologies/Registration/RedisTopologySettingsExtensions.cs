using System.Net;
using Microsoft.Extensions.Configuration;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Topologies.Registration.Handles;

namespace Aspire.Hosting;

/// <summary>Provides extension methods for configuring a Redis topology.</summary>
/// <remarks>
/// The nodes are created when the application starts. If you read <see cref="RedisTopologyResource.Nodes"/> earlier to customize a node,
/// apply all settings first, because changing a setting recreates the nodes.
/// </remarks>
public static class RedisTopologySettingsExtensions
{
    /// <summary>Configures the password of all nodes. By default, a random password is generated.</summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="password">
    /// The parameter that provides the password, or <see langword="null"/> for no password. The password must not contain commas,
    /// whitespace or control characters.
    /// </param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport("withTopologyPassword", MethodName = "withPassword")]
    public static IResourceBuilder<T> WithPassword<T>(this IResourceBuilder<T> builder, IResourceBuilder<ParameterResource>? password)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Resource.Handle?.CopySettings();
        builder.Resource.PasswordParameter = password?.Resource;
        return builder;
    }

    /// <summary>Requires TLS for all client and node-to-node connections and disables the non-TLS ports.</summary>
    /// <remarks>
    /// <para>The nodes use the trusted developer certificate if there is one, or a generated certificate otherwise. Published nodes receive
    /// their certificates as parameters.</para>
    /// <para>If you don't call this method, TLS is enabled on additional ports alongside the non-TLS ports, provided that the developer
    /// certificate is trusted and the server is known to support TLS. This doesn't apply to Sentinel topologies or to nodes with their own
    /// <c>tls-*</c> settings.</para>
    /// </remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="enabled"><see langword="true"/> to require TLS, or <see langword="false"/> to disable TLS entirely.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport]
    public static IResourceBuilder<T> WithTls<T>(this IResourceBuilder<T> builder, bool enabled = true)
        where T : RedisTopologyResource => Change(builder, settings => settings.Tls = enabled);

    /// <summary>
    /// Configures whether the nodes run as containers or as local processes. By default, the runtime is selected automatically.
    /// </summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="runtime">The runtime to use.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport]
    public static IResourceBuilder<T> WithRuntime<T>(this IResourceBuilder<T> builder, RedisRuntime runtime)
        where T : RedisTopologyResource => Change(builder, settings => settings.Runtime = runtime);

    /// <summary>Configures the container image of the nodes. The image must contain Redis 7 or later, or Valkey.</summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="image">The image name, including the registry if it isn't the default registry.</param>
    /// <param name="tag">The image tag.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport]
    public static IResourceBuilder<T> WithImage<T>(this IResourceBuilder<T> builder, string image, string tag = "latest")
        where T : RedisTopologyResource
    {
        ArgumentException.ThrowIfNullOrEmpty(image);
        ArgumentException.ThrowIfNullOrEmpty(tag);
        return Change(builder, settings => settings.Image = new ContainerImage(image, tag));
    }

    /// <summary>
    /// Configures the nodes to run Valkey instead of Redis. Container nodes use the Valkey image, and process nodes run
    /// <c>valkey-server</c>.
    /// </summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="tag">The image tag.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport]
    public static IResourceBuilder<T> WithValkeyImage<T>(this IResourceBuilder<T> builder, string tag = "9.1")
        where T : RedisTopologyResource => Change(builder, settings =>
        {
            settings.RaftNode = null;
            settings.Image = new ContainerImage(TopologySettings.ValkeyImageName, tag);
            settings.Executable = TopologySettings.ValkeyExecutable;
        });

    /// <summary>Configures a single server or a master-replica topology to run RaftNode instead of Redis.</summary>
    /// <remarks>
    /// <para>The nodes run as processes of the RaftNode build included in this package, or as containers if <see cref="WithImage"/>
    /// specifies a RaftNode image.</para>
    /// <para>If you don't call this method, RaftNode is used as a fallback for these topologies when neither redis-server nor a container
    /// runtime is available.</para>
    /// </remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="enabled">
    /// <see langword="true"/> to use RaftNode, or <see langword="false"/> to never use it, even as a fallback.
    /// </param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    /// <exception cref="DistributedApplicationException">
    /// The topology doesn't support the selected server. For example, Sentinel and Cluster can't run on RaftNode.
    /// </exception>
    [AspireExport]
    public static IResourceBuilder<T> WithRaftNode<T>(this IResourceBuilder<T> builder, bool enabled = true)
        where T : RedisTopologyResource => Change(builder, _ => builder.Resource.ChooseRaftNode(enabled, nameof(WithRaftNode)));

    /// <summary>Configures the server executable that the nodes run.</summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="executable">
    /// The name of an executable on the PATH. For process nodes, this can also be the path of an executable, or of a .NET assembly to run
    /// with <c>dotnet</c>.
    /// </param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport]
    public static IResourceBuilder<T> WithExecutable<T>(this IResourceBuilder<T> builder, string executable)
        where T : RedisTopologyResource
    {
        ArgumentException.ThrowIfNullOrEmpty(executable);
        return Change(builder, settings => settings.Executable = executable);
    }

    /// <summary>Assigns consecutive fixed ports to the nodes. By default, free ports are selected automatically.</summary>
    /// <remarks>Client ports are assigned in node name order. Cluster bus ports and Raft ports follow the client ports.</remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="first">The client port of the first node.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport]
    public static IResourceBuilder<T> WithPorts<T>(this IResourceBuilder<T> builder, int first)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(first);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(first, SettingsReader.GetMaxFirstPort(builder.Resource.Shape.Ports));
        return Change(builder, settings => settings.FirstPort = first);
    }

    /// <summary>Assigns consecutive fixed ports to the nodes in the same way as <see cref="WithPorts"/>.</summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="port">The client port of the first node, or <see langword="null"/> to select free ports automatically.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport]
    public static IResourceBuilder<T> WithHostPort<T>(this IResourceBuilder<T> builder, int? port)
        where T : RedisTopologyResource =>
        port is { } first ? builder.WithPorts(first) : Change(builder, settings => settings.FirstPort = null);

    /// <summary>Configures the IP address that the nodes announce to each other and to clients.</summary>
    /// <remarks>
    /// By default, nodes announce the loopback address and aren't reachable from the network. Any other address, except that of the Docker
    /// bridge, opens their ports to the network.
    /// </remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="address">The IP address to announce.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport]
    public static IResourceBuilder<T> WithAnnounceAddress<T>(this IResourceBuilder<T> builder, string address)
        where T : RedisTopologyResource
    {
        var parsed = IPAddress.TryParse(address, out var ip)
            ? ip
            : throw new ArgumentException($"'{address}' is not an IP address.", nameof(address));
        return Change(builder, settings => settings.AnnounceAddress = parsed);
    }

    /// <summary>
    /// Adds a setting to the redis.conf file of every data node. The setting takes precedence over the generated configuration.
    /// </summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="key">The name of the setting, such as <c>maxmemory</c>.</param>
    /// <param name="value">The value exactly as it should appear in redis.conf, including any required quotes.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport]
    public static IResourceBuilder<T> WithRedisConfiguration<T>(this IResourceBuilder<T> builder, string key, string value)
        where T : RedisTopologyResource
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(key);
        ArgumentNullException.ThrowIfNull(value);
        return SettingsReader.IsOneLine(key) && SettingsReader.IsOneLine(value)
            ? Change(builder, settings => settings.Configuration.Add(new(key, value)))
            : throw new ArgumentException("A redis.conf setting must not contain line breaks.", nameof(value));
    }

    /// <summary>Loads a Redis module on every data node. RaftNode doesn't support modules.</summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="path">
    /// The absolute path of the module. For container nodes, this is a path in the image, such as <see cref="RedisModules.Json"/>. For
    /// process nodes, it is a path on the host.
    /// </param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport]
    public static IResourceBuilder<T> WithModule<T>(this IResourceBuilder<T> builder, string path)
        where T : RedisTopologyResource
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return Path.IsPathRooted(path) && SettingsReader.IsOneLine(path)
            ? Change(builder, settings => settings.Modules.Add(path))
            : throw new ArgumentException("The module path must be absolute and must not contain line breaks.", nameof(path));
    }

    /// <summary>Configures the nodes to save periodic snapshots in addition to the append-only file, which is enabled by default.</summary>
    /// <remarks>
    /// <para>To persist the files across AppHost restarts, also call <see cref="WithDataVolume{T}(IResourceBuilder{T})"/> or
    /// <see cref="WithDataBindMount"/>.</para>
    /// <para>A Raft group rejects this setting because its nodes log every write and take snapshots automatically.</para>
    /// </remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="interval">The interval between snapshots. Defaults to one minute.</param>
    /// <param name="keysChangedThreshold">The number of key changes required to trigger a snapshot at the interval. Defaults to 1.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport]
    public static IResourceBuilder<T> WithPersistence<T>(
        this IResourceBuilder<T> builder, TimeSpan? interval = null, long keysChangedThreshold = 1)
        where T : RedisTopologyResource
    {
        var snapshots = new SnapshotInterval(interval ?? SnapshotInterval.Default, keysChangedThreshold);
        ArgumentOutOfRangeException.ThrowIfLessThan(snapshots.Time, TimeSpan.FromSeconds(1), nameof(interval));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(keysChangedThreshold);
        return Change(builder, settings => settings.Snapshots = snapshots);
    }

    /// <summary>
    /// Configures the timeouts for failure detection and failover. A <see langword="null"/> argument leaves that setting unchanged.
    /// </summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="downAfter">
    /// The time a node must be unresponsive before a sentinel considers it down. Defaults to 1.5 seconds locally and 5 seconds when
    /// published.
    /// </param>
    /// <param name="failoverTimeout">
    /// The time allowed for a Sentinel failover before it is retried. Defaults to 5 seconds locally and 30 seconds when published.
    /// </param>
    /// <param name="clusterNodeTimeout">
    /// The time a cluster node must be unresponsive before its peers consider it down. Defaults to 1.5 seconds locally and 5 seconds when
    /// published.
    /// </param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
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
    /// Persists the data, ports and roles of the nodes in a directory so that the topology is restored when the AppHost restarts. By
    /// default, the data is deleted when the AppHost exits.
    /// </summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="path">
    /// The directory, which must not be shared with another topology. A relative path is resolved against the AppHost directory.
    /// </param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport]
    public static IResourceBuilder<T> WithDataDirectory<T>(this IResourceBuilder<T> builder, string path)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(path);
        return ChangeStorage(builder, settings => settings.UseDirectory(builder.ApplicationBuilder.AppHostDirectory, path));
    }

    /// <summary>Persists the data in a directory on the host. This method is equivalent to <see cref="WithDataDirectory"/>.</summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="source">
    /// The directory, which must not be shared with another topology. A relative path is resolved against the AppHost directory.
    /// </param>
    /// <param name="isReadOnly">Must be <see langword="false"/>, because the nodes write their roles and data to the directory.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport]
    public static IResourceBuilder<T> WithDataBindMount<T>(this IResourceBuilder<T> builder, string source, bool isReadOnly = false)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ThrowIfReadOnly(builder.Resource, isReadOnly, nameof(WithDataBindMount));
        return builder.WithDataDirectory(source);
    }

    /// <summary>
    /// Persists the data in volumes with a custom name prefix. See <see cref="WithDataVolume{T}(IResourceBuilder{T})"/> for details.
    /// </summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="name">
    /// The prefix of the volume names, to which each node's name is appended, or <see langword="null"/> to generate the names.
    /// </param>
    /// <param name="isReadOnly">Must be <see langword="false"/>, because the nodes write their roles and data to the volumes.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExportIgnore(Reason = "WithDataVolumeExport covers both overloads.")]
    public static IResourceBuilder<T> WithDataVolume<T>(this IResourceBuilder<T> builder, string? name, bool isReadOnly = false)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ThrowIfReadOnly(builder.Resource, isReadOnly, nameof(WithDataVolume));
        return Change(builder.WithDataVolume(), settings => settings.VolumeName = name);
    }

    /// <summary>Persists the data across AppHost restarts, using a separate volume for each container node.</summary>
    /// <remarks>
    /// Process nodes store their data under <c>.aspire/redis</c> in the AppHost directory. The ports and roles of the nodes are stored
    /// there for both containers and processes.
    /// </remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExportIgnore(Reason = "WithDataVolumeExport covers both overloads.")]
    public static IResourceBuilder<T> WithDataVolume<T>(this IResourceBuilder<T> builder)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        return ChangeStorage(
            builder, settings => settings.UseDefaultStorage(builder.ApplicationBuilder.AppHostDirectory, builder.Resource.Name));
    }

    /// <summary>Persists the data of each node in a volume, or in a directory if the nodes run as processes.</summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="name">The prefix of the volume names. By default, the names are generated.</param>
    [AspireExport("withDataVolume")]
    internal static IResourceBuilder<T> WithDataVolumeExport<T>(this IResourceBuilder<T> builder, string? name = null)
        where T : RedisTopologyResource => name is null ? builder.WithDataVolume() : builder.WithDataVolume(name);

    /// <summary>
    /// Reads the settings of the topology from the AppHost configuration. Missing values are read from a sibling section named
    /// <c>Defaults</c>.
    /// </summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="section">The configuration section of the topology, such as <c>Topologies:sentinel</c>.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    /// <exception cref="DistributedApplicationException">A setting is unknown or has an invalid value.</exception>
#pragma warning disable ASPIREEXPORT004 // Aspire.Hosting exports IConfigurationSection, but the analyzer doesn't look there.
    [AspireExport]
#pragma warning restore ASPIREEXPORT004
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

        if (reader.WantsRaftNode(useDefaults: builder.Resource.SupportsBothServers) is { } useRaftNode)
        {
            builder.Resource.ChooseRaftNode(useRaftNode, $"{section.Path}:{nameof(TopologySettings.RaftNode)}");
        }

        if (reader.ReadPassword() is { } password)
        {
            builder.Resource.PasswordParameter = password.Length == 0
                ? null
                : new ParameterResource($"{builder.Resource.Name}-password", _ => password, secret: true);
        }

        return Change(builder, settings =>
        {
            reader.ReadInto(settings, builder.Resource.Name, builder.Resource.Shape.Ports);
            settings.SpareNodes = reader.ReadSpareNodes(builder.Resource.IsResizable) ?? settings.SpareNodes;
            reader.ReadMinReplicasInto(settings, builder.Resource.AsyncReplicasPerMaster);
            settings.AvailabilityAfter = reader.ReadAvailabilityAfter(builder.Resource.AvailabilityError) ?? settings.AvailabilityAfter;
        });
    }

    internal static void ThrowIfReadOnly(RedisTopologyResource topology, bool isReadOnly, string method)
    {
        if (isReadOnly)
        {
            throw new DistributedApplicationException(
                $"{topology.Name}: {method} can't be read-only because the nodes must write their roles and data. "
                + "Remove the isReadOnly argument.");
        }
    }

    private static IResourceBuilder<T> ChangeStorage<T>(IResourceBuilder<T> builder, Action<TopologySettings> change)
        where T : RedisTopologyResource
    {
        Change(builder, change);
        builder.Resource.Settings.HasOwnStorage = true;
        return builder;
    }

    internal static IResourceBuilder<T> Change<T>(IResourceBuilder<T> builder, Action<TopologySettings> change)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Resource.ChangeSettings(change);
        return builder;
    }
}
