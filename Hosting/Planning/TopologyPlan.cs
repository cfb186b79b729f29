using System.Collections.Immutable;
using System.Net;
using RedisLib;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Encryption;
using RedisTopologies.Hosting.Files;
using RedisTopologies.Hosting.Runtime;

namespace RedisTopologies.Hosting.Planning;

/// <summary>The decisions about the nodes of a topology, made when they are put into the model.</summary>
internal sealed class TopologyPlan
{
    private readonly IReadOnlyDictionary<string, NodePorts> _ports;

    private TopologyPlan(
        RuntimeDecision decision,
        TopologyDirectory directory,
        KeptState? kept,
        IPAddress announceAddress,
        IReadOnlyDictionary<string, NodePorts> ports,
        string containerCommand,
        Membership membership)
    {
        Decision = decision;
        Directory = directory;
        Kept = kept;
        AnnounceAddress = announceAddress;
        ContainerCommand = containerCommand;
        Membership = membership;
        _ports = ports;
    }

    public RuntimeDecision Decision { get; }

    public TopologyDirectory Directory { get; }

    /// <summary>The state that the last run left, or null without kept data.</summary>
    public KeptState? Kept { get; }

    /// <summary>The address that the nodes announce to each other and to clients.</summary>
    public IPAddress AnnounceAddress { get; }

    /// <summary>The server's executable inside the image.</summary>
    public string ContainerCommand { get; }

    /// <summary>The nodes that are members. The others start only when they are added.</summary>
    public Membership Membership { get; }

    /// <summary>The release of Redis or Valkey that the nodes run, or null where that is not known.</summary>
    public ServerRelease? Server { get; private init; }

    /// <summary>The encryption, or null for none.</summary>
    public TlsPlan? Tls { get; private init; }

    /// <summary>The directory for the TLS keys of process nodes. It is outside the data directory, which people copy and share.</summary>
    public required TopologyDirectory KeyDirectory { get; init; }

    /// <summary>The port of the relay that leads to the primary, or null if the topology has no relay.</summary>
    public int? RelayPort { get; private init; }

    /// <summary>Whether the nodes keep running after the AppHost exits.</summary>
    public bool IsPersistent { get; private init; }

    /// <summary>Completes a runtime plan by reserving ports.</summary>
    /// <exception cref="DistributedApplicationException">The settings conflict with the stored data.</exception>
    public static TopologyPlan Make(RedisTopologyResource topology, RuntimePlan runtime)
    {
        var settings = topology.Settings;
        var (decision, directory, kept, announced, _) = runtime;
        var server = decision.IsContainer
            ? ServerRelease.OfImage(settings.Image)
            : Machine.ServerProgram(decision.ExecutableOf(settings)).Release;
        var tls = runtime.Tls.Value;
        var ports = Ports(topology, directory, kept, decision);
        var plan = new TopologyPlan(
            decision,
            directory,
            kept,
            announced,
            tls is { KeepsClearPorts: true } ? WithTlsPorts(ports, kept) : ports,
            settings.CommandInContainer,
            Membership.Of(topology.Shape, topology.Name, kept))
        {
            Server = server,
            Tls = tls,
            RelayPort = topology.Shape.HasMovingPrimary ? settings.RelayPort ?? RelayPortOf(kept, ports) : null,
            IsPersistent = runtime.IsPersistent,
            KeyDirectory = runtime.IsPersistent ? new(PersistentKeys.DirectoryOf(directory.Path), topology.Name, isKept: true)
                : directory.IsKept && tls is not null ? new(topology.TemporaryPath, topology.Name, isKept: false)
                : directory,
        };
        return plan.FormatProblem(settings) is { } unfit ? throw new DistributedApplicationException($"{topology.Name}: {unfit}") : plan;
    }

    public NodePorts PortsOf(string node) => _ports[node];

    /// <summary>The volume of a container's data: one that outlives the AppHost where the data is kept, else one of this run.</summary>
    /// <param name="node">The container.</param>
    /// <param name="name">The beginning of the name of a volume that outlives the AppHost, or null for a generated name.</param>
    public string VolumeOf<T>(IResourceBuilder<T> node, string? name)
        where T : IResource =>
        !Directory.IsKept ? TemporaryVolumeOf(node.Resource.Name)
        : name is not null ? $"{name}-{node.Resource.Name}"
        : VolumeNameGenerator.Generate(node, "data");

    /// <summary>A volume that is removed with this process.</summary>
    public string TemporaryVolumeOf(string node) => TemporaryVolumes.NameOf(Directory.Path, node);

    /// <summary>Writes the certificates that a local client must trust, and returns their directory.</summary>
    public string WriteAuthority(RedisTopologyResource topology)
    {
        KeyDirectory.Hold();
        Remover.Shared.RemoveDirectoryAtExit(KeyDirectory);
        PrivateFiles.Write(Path.Combine(KeyDirectory.Path, TlsFiles.Authority), topology.TlsFiles[TlsFiles.Authority]);
        return KeyDirectory.Path;
    }

    /// <summary>Returns the relay's port of the previous run if it is still free, so that persistent apps keep their address.</summary>
    private static int RelayPortOf(KeptState? kept, Dictionary<string, NodePorts> nodes)
    {
        int[] taken = [.. nodes.Values.SelectMany(node => node.All)];
        FreePorts.LeaveOut(taken);
        var port = kept?.RelayPort is > 0 and <= IPEndPoint.MaxPort and var previous && !taken.Contains(previous)
            && FreePorts.IsFree(previous)
            ? previous
            : FreePorts.Take(1)[0];
        FreePorts.LeaveOut([port]);
        return port;
    }

    /// <summary>Adds kept or free ports for TLS. Those behind fixed ports may belong to the next topology.</summary>
    private static Dictionary<string, NodePorts> WithTlsPorts(Dictionary<string, NodePorts> ports, KeptState? kept)
    {
        FreePorts.LeaveOut(ports.Values.SelectMany(node => node.All));
        return ports.ToDictionary(
            node => node.Key,
            node => node.Value with
            {
                TlsPort = kept?.Ports.GetValueOrDefault(node.Key) is { TlsPort: { } port } had && had.Port == node.Value.Port
                    ? port
                    : FreePorts.Take(1)[0],
            },
            StringComparer.Ordinal);
    }

    private string? FormatProblem(TopologySettings settings)
    {
        var files = Decision.IsContainer && settings.UseDataVolumes ? [] : Membership.Members.Select(Directory.OfNode);
        var noted = Decision.IsContainer ? Kept?.ContainerFormat : null;
        return Directory.IsKept && Server is { } server ? KeptFormats.ProblemOf(server, settings, files, noted) : null;
    }

    /// <summary>
    /// The ports of the nodes: fixed ones, else those that they had, else free ones. A node that must not come back at its address gets
    /// others.
    /// </summary>
    /// <exception cref="DistributedApplicationException">Such a node would come back at its address, because that is fixed.</exception>
    private static Dictionary<string, NodePorts> Ports(
        RedisTopologyResource topology, TopologyDirectory directory, KeptState? kept, RuntimeDecision decision)
    {
        var had = kept?.Ports ?? new Dictionary<string, NodePorts>();
        FreePorts.LeaveOut(had.Values.SelectMany(node => node.All));

        // The content of a volume is not known.
        var isSeen = !(decision.IsContainer && topology.Settings.UseDataVolumes);
        var lost = isSeen ? topology.LostFiles(directory, had) : ImmutableDictionary<string, string>.Empty;
        var names = topology.Shape.NodeNames(topology.Name);
        if (topology.Settings.FirstPort is { } first)
        {
            return lost.Count == 0
                ? names.Index()
                    .ToDictionary(node => node.Item, node => topology.Shape.FixedPortsAt(first, node.Index), StringComparer.Ordinal)
                : throw new DistributedApplicationException(
                    $"{string.Join(" and ", lost.Keys)} of the kept {ModeNames.Of(topology.Mode)} {topology.Name} lost its files "
                    + $"({lost.Values.First()}). Empty and at its fixed port it would be copied by its replicas: "
                    + "restore the files; or leave out FirstPort, so that it gets another port, the others keep theirs and a "
                    + $"replica takes its place; or, if no data is wanted any more, delete {directory.Path}.");
        }

        return names.Index().ToDictionary(
            node => node.Item,
            node => (lost.ContainsKey(node.Item) ? null : had.GetValueOrDefault(node.Item)) ?? topology.ChosenPorts(node.Item, node.Index),
            StringComparer.Ordinal);
    }
}
