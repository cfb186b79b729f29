using System.Net;

namespace RedisTopologies.Hosting.Configuration;

/// <summary>The facts that a node's configuration file is made of, and the lines that servers of several topologies share.</summary>
/// <remarks>
/// All settings are in this file, and none in arguments or the environment. A file can be private to its owner, and a process and a
/// container then start alike.
/// </remarks>
internal sealed record NodeConfiguration
{
    public const string ContainerDataDirectory = "/data";
    public const string ContainerConfigurationDirectory = "/conf";

    public required NodeAddress Address { get; init; }

    /// <summary>The name at which the node is reached where its address changes with each start, or null.</summary>
    public string? Name { get; init; }

    /// <summary>The directory of the node's data, as the node sees it.</summary>
    public required string Directory { get; init; }

    /// <summary>Whether the node runs in a container, where it listens on every address of the container's own network.</summary>
    public required bool IsContainer { get; init; }

    public required string? Password { get; init; }

    public IReadOnlyList<NodeUser> Users { get; init; } = [];

    /// <summary>The rights that clients need beside those of their user.</summary>
    public string ClientRules { get; init; } = NodeUser.ClientRules;

    /// <summary>The directory of the node's <see cref="TlsFiles"/>, as the node sees it, or null without TLS.</summary>
    public string? TlsDirectory { get; init; }

    /// <summary>The secret that the nodes prove to know to each other, or null.</summary>
    public string? PeerSecret { get; init; }

    /// <summary>
    /// The number of times that the node has left its topology. Its data as a former member is of no use to the one that it becomes.
    /// </summary>
    public int Departures { get; init; }

    /// <summary>The master that a replica starts with, or null.</summary>
    public NodeAddress? Master { get; init; }

    /// <summary>The interval at which the server saves snapshots, or null for never.</summary>
    public SnapshotInterval? Snapshots { get; init; }

    /// <summary>Whether the server is to end on SIGTERM even when it can not save. Redis refuses to once its directory is gone.</summary>
    public bool EndsUnsaved { get; init; }

    /// <summary>Further lines of the user for servers that hold data.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Extra { get; init; } = [];

    public string AnnouncedHost => Name ?? Address.Host;

    /// <summary>Whether the node is reached from this machine only.</summary>
    public bool IsOnLoopback => !IPAddress.TryParse(Address.Host, out var address) || IPAddress.IsLoopback(address);

    /// <summary>The file of a server that holds data.</summary>
    /// <param name="addLines">Adds the lines of the topology; those of the user come after them, so that they win.</param>
    public string Server(Action<ConfigurationText> addLines)
    {
        var text = Begin(Name is null ? "Written by the AppHost at every start of the node." : "Written at every start of the node.")
            .AddText("requirepass", Password);
        foreach (var user in Users)
        {
            user.AddTo(text, $"{user.Rules} {ClientRules}");
        }

        addLines(text);
        text.AddText("shutdown-on-sigterm", EndsUnsaved ? "force" : null);
        foreach (var (key, value) in Extra)
        {
            text.Add(key, value);
        }

        return text.ToString();
    }

    /// <summary>Begins a file with where the node listens and where it has its data.</summary>
    public ConfigurationText Begin(string remark) => AddPorts(new ConfigurationText(remark))
        .Add("bind", IsContainer ? "* -::*" : Address.Host is "127.0.0.1" or "::1" ? "127.0.0.1 -::1" : $"127.0.0.1 {Address.Host}")
        // The bind addresses limit access; protected mode would also refuse the other containers.
        .Add("protected-mode", "no")
        .AddText("dir", Directory);

    /// <summary>
    /// Adds persistence: without a file to come back from, a master that is restarted quickly returns empty and its replicas copy that.
    /// </summary>
    public ConfigurationText AddPersistence(ConfigurationText text) => text
        .Add("save", Snapshots is { } snapshots ? $"{(long)snapshots.Time.TotalSeconds} {snapshots.Changes}" : "\"\"")
        .Add("appendonly", "yes");

    /// <summary>Adds persistence and the settings of replication.</summary>
    public ConfigurationText AddReplication(ConfigurationText text) => AddPersistence(text)
        .AddText("masterauth", Password)
        .Add("replica-serve-stale-data", "yes")
        // The default waits five seconds for further replicas before it sends the first one its copy.
        .Add("repl-diskless-sync-delay", "0");

    /// <summary>Adds the address that a server announces to its master and to sentinels, and the master that it starts with.</summary>
    public ConfigurationText AddRole(ConfigurationText text)
    {
        text.Add("replica-announce-ip", AnnouncedHost).Add("replica-announce-port", Address.Port);
        return Master is { } master ? text.Add("replicaof", $"{master.Host} {master.Port}") : text;
    }

    private ConfigurationText AddPorts(ConfigurationText text) =>
        TlsDirectory is null ? text.Add("port", Address.Port) : TlsFiles.AddTo(text, Address, TlsDirectory);
}
