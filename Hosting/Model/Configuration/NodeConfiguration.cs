using System.Net;

namespace RedisTopologies.Hosting.Model.Configuration;

/// <summary>Holds the inputs for a node's configuration file and generates the settings that are shared between topologies.</summary>
/// <remarks>
/// All settings go into the file rather than into arguments or environment variables. A file can be made readable only by its owner, and it
/// lets processes and containers start the same way.
/// </remarks>
internal sealed record NodeConfiguration
{
    public const string ContainerDataDirectory = "/data";
    public const string ContainerConfigurationDirectory = "/conf";

    /// <summary>Gets the address that the node announces.</summary>
    public required NodeAddress Address { get; init; }

    /// <summary>Gets the address on which the node listens. It differs from <see cref="Address"/> only behind the fault relay.</summary>
    public NodeAddress DirectAddress
    {
        get => field == default ? Address : field;
        init;
    }

    public bool IsRelayed => DirectAddress != Address;

    /// <summary>
    /// Gets the host name of a node whose IP address changes on every start, or null if the node is reached by IP address.
    /// </summary>
    public string? Name { get; init; }

    /// <summary>Gets the path of the data directory in the node's own file system.</summary>
    public required string Directory { get; init; }

    /// <summary>
    /// Gets a value indicating whether the node runs in a container. A container node listens on all of the container's addresses.
    /// </summary>
    public required bool IsContainer { get; init; }

    public required string? Password { get; init; }

    /// <summary>Gets a value indicating whether the server requires a password.</summary>
    /// <remarks>This can be true when <see cref="Password"/> is null, because the agent can add the password to the file.</remarks>
    public bool HasPassword
    {
        get => field || Password is not null;
        init;
    }

    public IReadOnlyList<NodeUser> Users { get; init; } = [];

    /// <summary>Gets the ACL rules that are appended to each user's rules so that clients can connect and discover nodes.</summary>
    public string ClientRules { get; init; } = NodeUser.ClientRules;

    /// <summary>
    /// Gets the directory that contains the <see cref="TlsFiles"/> in the node's own file system, or null if TLS is disabled.
    /// </summary>
    public string? TlsDirectory { get; init; }

    /// <summary>Gets a value indicating whether replicas connect to their master's TLS port, if TLS is enabled.</summary>
    public bool ReplicatesWithTls { get; init; } = true;

    /// <summary>Gets the shared secret that nodes use to authenticate to each other, or null if there is none.</summary>
    public string? PeerSecret { get; init; }

    /// <summary>
    /// Gets the number of times the node has been removed from its topology. A node that rejoins must not reuse its previous data.
    /// </summary>
    public int RemovalCount { get; init; }

    /// <summary>Gets the interval at which the server saves snapshots, or null if periodic snapshots are disabled.</summary>
    public SnapshotInterval? Snapshots { get; init; }

    /// <summary>
    /// Gets a value indicating whether the server exits on SIGTERM even if saving fails. By default, Redis refuses to exit when its data
    /// directory has been deleted.
    /// </summary>
    public bool ForceShutdown { get; init; }

    /// <summary>Gets the additional user-specified redis.conf settings for data nodes.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Extra { get; init; } = [];

    public string AnnouncedHost => Name ?? Address.Host;

    /// <summary>
    /// Gets a value indicating whether the node announces a loopback address. A host that isn't an IP address is treated as loopback.
    /// </summary>
    public bool IsOnLoopback => !IPAddress.TryParse(Address.Host, out var address) || IPAddress.IsLoopback(address);

    /// <summary>Generates the configuration file for a data node.</summary>
    /// <param name="addLines">
    /// Adds the topology-specific settings. User-specified settings are written after them and take precedence.
    /// </param>
    public string BuildServerConfig(Action<ConfigFileBuilder> addLines)
    {
        var text = Begin("Written by the AppHost at every start of the node.").AddText("requirepass", Password);
        foreach (var user in Users)
        {
            user.AddTo(text, $"{user.Rules} {ClientRules}");
        }

        addLines(text);
        if (IsRelayed)
        {
            // Any server can become a replica, in a cluster or during a migration, and its master must learn the relay's port.
            text.Add("replica-announce-port", Address.Port);
        }

        text.AddText("shutdown-on-sigterm", ForceShutdown ? "force" : null);
        foreach (var (key, value) in Extra)
        {
            text.Add(key, value);
        }

        return text.ToString();
    }

    /// <summary>
    /// Generates the configuration file for a drill server. It has the user's settings, but it must never use the user's files. The lines
    /// that ensure this come last, so that they also override an included file.
    /// </summary>
    public string BuildDrillServerConfig() => (this with
    {
        Extra =
        [
            .. Extra.Where(line => line.Key.ToLowerInvariant() is not ("replicaof" or "slaveof" or "logfile" or "pidfile" or "unixsocket")),
            new("dir", ConfigFileBuilder.Quote(Directory)),
            new("save", "\"\""),
            new("appendonly", "no"),
            new("repl-diskless-sync-delay", "0"),

            // DEBUG RELOAD makes the server load data.
            new("enable-debug-command", "yes"),
        ],
    }).BuildServerConfig(text => text.AddText("masterauth", Password));

    /// <summary>Starts a configuration file with the node's ports, bind addresses and data directory.</summary>
    public ConfigFileBuilder Begin(string comment) => AddPorts(new ConfigFileBuilder(comment))
        .Add("bind", IsContainer ? "* -::*" : Address.Host is "127.0.0.1" or "::1" ? "127.0.0.1 -::1" : $"127.0.0.1 {Address.Host}")
        // The bind addresses already restrict access. Protected mode would also reject connections from other containers.
        .Add("protected-mode", "no")
        .AddText("dir", Directory);

    /// <summary>Returns the name of the directory for the append-only files of a node. It changes with each removal.</summary>
    public static string GetAofDirectory(int removalCount) => removalCount == 0 ? "appendonlydir" : $"appendonlydir-{removalCount + 1}";

    /// <summary>
    /// Adds the persistence settings. Without persistence, a master that restarts quickly would come back empty and its replicas would
    /// replicate the empty dataset.
    /// </summary>
    public ConfigFileBuilder AddPersistence(ConfigFileBuilder text) => text
        .Add("save", Snapshots is { } snapshots ? $"{(long)snapshots.Time.TotalSeconds} {snapshots.Changes}" : "\"\"")
        .Add("appendonly", "yes")
        .AddText("appenddirname", RemovalCount == 0 ? null : GetAofDirectory(RemovalCount))
        .AddText("dbfilename", RemovalCount == 0 ? null : $"dump-{RemovalCount + 1}.rdb");

    /// <summary>Adds the persistence and replication settings.</summary>
    public ConfigFileBuilder AddReplication(ConfigFileBuilder text) => AddPersistence(text)
        .AddText("masterauth", Password)
        .Add("replica-serve-stale-data", "yes")
        // By default, a master waits five seconds for more replicas before it starts a full resynchronization.
        .Add("repl-diskless-sync-delay", "0");

    private ConfigFileBuilder AddPorts(ConfigFileBuilder text) =>
        TlsDirectory is null ? text.Add("port", DirectAddress.Port) : TlsFiles.AddTo(text, DirectAddress, TlsDirectory, ReplicatesWithTls);
}
