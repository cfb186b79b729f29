using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using RedisLib;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Encryption;
using RedisTopologies.Hosting.Files;
using RedisTopologies.Hosting.Runtime;

namespace RedisTopologies.Hosting.Planning;

/// <summary>
/// Holds the runtime, ports, directories and TLS configuration that are chosen for a topology when its nodes are created.
/// </summary>
internal sealed class TopologyPlan
{
    private readonly IReadOnlyDictionary<string, NodePorts> _ports;

    private TopologyPlan(
        RuntimeDecision decision,
        TopologyDirectory directory,
        PersistedState? saved,
        IPAddress announceAddress,
        IReadOnlyDictionary<string, NodePorts> ports,
        string containerCommand,
        Membership membership)
    {
        Decision = decision;
        Directory = directory;
        SavedState = saved;
        AnnounceAddress = announceAddress;
        ContainerCommand = containerCommand;
        Membership = membership;
        _ports = ports;
    }

    public RuntimeDecision Decision { get; }

    public TopologyDirectory Directory { get; }

    /// <summary>Gets the state that the previous run saved, or null if there is none.</summary>
    public PersistedState? SavedState { get; }

    /// <summary>Gets the address that the nodes announce to each other and to clients.</summary>
    public IPAddress AnnounceAddress { get; }

    /// <summary>Gets the address at which the AppHost reaches the nodes without passing through the fault relay.</summary>
    public IPAddress DirectAddress => Decision.IsContainer && Faults.HasRelay ? IPAddress.Loopback : AnnounceAddress;

    /// <summary>Gets a value indicating whether containers need the forwarder and the gateway to reach the announced address.</summary>
    public bool IsOnLoopback => IPAddress.IsLoopback(AnnounceAddress);

    /// <summary>Gets a value indicating whether the forwarder can listen on the announced address.</summary>
    public bool IsIPv4 => AnnounceAddress.AddressFamily == AddressFamily.InterNetwork;

    /// <summary>Gets the host name at which containers reach the gateway. It stays the same as long as the ports do.</summary>
    public string GatewayHost => AnnounceAddresses.GetGatewayHost(_ports.Values.Min(node => node.Port));

    /// <summary>Gets the host that containers connect to.</summary>
    public string HostForContainers => IsOnLoopback ? GatewayHost : $"{AnnounceAddress}";

    /// <summary>Gets a value indicating whether the nodes are containers that run the forwarder.</summary>
    public bool HasForwarder => Decision.IsContainer && (Faults.HasRelay || (IsOnLoopback && IsIPv4 && _ports.Count > 1));

    /// <summary>Gets the server executable inside the container image.</summary>
    public string ContainerCommand { get; }

    /// <summary>Gets the current membership of the topology. Nodes outside it start only when they are added.</summary>
    public Membership Membership { get; }

    /// <summary>Gets the Redis or Valkey version that the nodes run, or null if it is unknown.</summary>
    public ServerRelease? Server { get; private init; }

    /// <summary>Gets the TLS configuration, or null if TLS is disabled.</summary>
    public TlsPlan? Tls { get; private init; }

    /// <summary>
    /// Gets the directory for the TLS keys of process nodes. It is separate from a persistent data directory, which users may copy or
    /// share.
    /// </summary>
    public required TopologyDirectory KeyDirectory { get; init; }

    public required FaultPlan Faults { get; init; }

    /// <summary>Gets the port of the relay that forwards to the primary, or null if the topology has no relay.</summary>
    public int? RelayPort { get; private init; }

    /// <summary>Gets a value indicating whether the nodes keep running after the AppHost exits.</summary>
    public bool IsPersistent { get; private init; }

    /// <summary>Creates a topology plan from a runtime plan and reserves the ports of the nodes.</summary>
    /// <exception cref="DistributedApplicationException">The settings conflict with the persisted data.</exception>
    public static TopologyPlan Create(RedisTopologyResource topology, RuntimePlan runtime)
    {
        var settings = topology.Settings;
        var (decision, directory, saved, announced, _) = runtime;
        var server = decision.IsContainer
            ? ServerRelease.FromImage(settings.Image)
            : Machine.ServerProgram(decision.GetExecutable(settings)).Release;
        var tls = runtime.Tls.Value;
        saved = saved is null ? null : KeepPreviousNodes(topology, runtime, saved);
        var ports = AssignPorts(topology, runtime, saved);
        ports = tls is { HasPlaintextPorts: true } ? WithTlsPorts(ports, saved) : ports;
        var plan = new TopologyPlan(
            decision,
            directory,
            saved,
            announced,
            ports,
            settings.CommandInContainer,
            Membership.Create(topology.Shape, topology.Name, saved))
        {
            Server = server,
            Tls = tls,
            RelayPort = topology.Shape.HasMovingPrimary ? settings.RelayPort ?? SelectRelayPort(saved, ports) : null,
            IsPersistent = runtime.IsPersistent,
            Faults = FaultPlan.Create(topology, runtime, ports),
            KeyDirectory = runtime.IsPersistent ? new(PersistentKeys.GetDirectory(directory.Path), topology.Name, isPersistent: true)
                : directory.IsPersistent && tls is not null ? new(topology.TemporaryPath, topology.Name, isPersistent: false)
                : directory,
        };
        return plan.ValidateRdbVersion(settings) is { } error
            ? throw new DistributedApplicationException($"{topology.Name}: {error}")
            : plan;
    }

    /// <summary>Returns the ports that a node announces.</summary>
    public NodePorts GetPorts(string node) => _ports[node];

    /// <summary>Returns the host name at which forwarders reach a container node.</summary>
    public string GetNodeHost(string node) => AnnounceAddresses.GetNodeHost(_ports[node].Port);

    /// <summary>Returns the ports on which a node listens.</summary>
    public NodePorts GetDirectPorts(string node) => Faults.DirectPorts.GetValueOrDefault(node) ?? _ports[node];

    /// <summary>
    /// Returns the name of a container node's data volume. The volume is temporary unless the topology persists its data.
    /// </summary>
    /// <param name="node">The container node.</param>
    /// <param name="name">The name prefix for a persistent volume, or null to generate the name.</param>
    public string GetVolumeName<T>(IResourceBuilder<T> node, string? name)
        where T : IResource =>
        !Directory.IsPersistent ? GetTemporaryVolumeName(node.Resource.Name)
        : name is not null ? $"{name}-{node.Resource.Name}"
        : VolumeNameGenerator.Generate(node, "data");

    /// <summary>Returns the name of a node's temporary volume, which is deleted when this process exits.</summary>
    public string GetTemporaryVolumeName(string node) => TemporaryVolumes.GetName(Directory.Path, node);

    /// <summary>Writes the CA certificates that a local client must trust to a file, and returns the directory that contains it.</summary>
    public string WriteCaBundle(RedisTopologyResource topology)
    {
        KeyDirectory.Acquire();
        ExitCleanup.Shared.RemoveDirectoryAtExit(KeyDirectory);
        PrivateFiles.Write(Path.Combine(KeyDirectory.Path, TlsFiles.CaBundle), topology.TlsFiles[TlsFiles.CaBundle]);
        return KeyDirectory.Path;
    }

    /// <summary>
    /// Selects the relay's port. The port from the previous run is reused if it is free, so that persistent apps can keep the same address.
    /// </summary>
    private static int SelectRelayPort(PersistedState? saved, Dictionary<string, NodePorts> nodes)
    {
        int[] taken = [.. nodes.Values.SelectMany(node => node.All)];
        FreePorts.Reserve(taken);
        var port = saved?.RelayPort is > 0 and <= IPEndPoint.MaxPort and var previous && !taken.Contains(previous)
            && FreePorts.IsFree(previous)
            ? previous
            : FreePorts.Take(1)[0];
        FreePorts.Reserve([port]);
        return port;
    }

    /// <summary>
    /// Assigns a TLS port to each node, reusing the saved port or selecting a free one. Consecutive ports aren't used because the ports
    /// after a fixed range may belong to another topology.
    /// </summary>
    private static Dictionary<string, NodePorts> WithTlsPorts(Dictionary<string, NodePorts> ports, PersistedState? saved)
    {
        FreePorts.Reserve(ports.Values.SelectMany(node => node.All));
        return ports.ToDictionary(
            node => node.Key,
            node => node.Value with
            {
                TlsPort = saved?.Ports.GetValueOrDefault(node.Key) is { TlsPort: { } port } savedPorts && savedPorts.Port == node.Value.Port
                    ? port
                    : FreePorts.Take(1)[0],
            },
            StringComparer.Ordinal);
    }

    private string? ValidateRdbVersion(TopologySettings settings)
    {
        var files = Decision.IsContainer && settings.UseDataVolumes ? [] : Membership.Members.Select(node => Path.Combine(
            Directory.GetNodePath(node), NodeConfiguration.GetAofDirectory(Membership.RemovalCounts.GetValueOrDefault(node))));
        var recorded = Decision.IsContainer ? SavedState?.ContainerFormat : null;
        return Directory.IsPersistent && Server is { } server ? RdbCompatibility.Validate(server, settings, files, recorded) : null;
    }

    /// <summary>
    /// Extends the topology's shape by the nodes of the previous run that the AppHost no longer declares, so that their data can be moved.
    /// Returns the saved state without those that have lost their files.
    /// </summary>
    private static PersistedState KeepPreviousNodes(RedisTopologyResource topology, RuntimePlan runtime, PersistedState saved)
    {
        topology.SavedDataNodes = 0;
        var undeclared = saved.GetMembers().Except(topology.Shape.NodeNames(topology.Name)).ToArray();
        var gone = undeclared.Length == 0 ? [] : undeclared.Intersect(FindLostFiles(topology, runtime, saved).Keys);
        saved = saved with { Members = [.. saved.GetMembers().Except(gone)] };
        topology.SavedDataNodes = topology.IsResizable ? Membership.GetHighestNumber(saved) : 0;
        return saved;
    }

    /// <summary>Returns the missing files, keyed by node name. Files in volumes can't be inspected.</summary>
    private static IReadOnlyDictionary<string, string> FindLostFiles(
        RedisTopologyResource topology, RuntimePlan runtime, PersistedState? saved) =>
        saved is null || (runtime.Decision.IsContainer && topology.Settings.UseDataVolumes)
            ? ImmutableDictionary<string, string>.Empty
            : topology.FindLostFiles(runtime.Directory, saved);

    /// <summary>
    /// Assigns ports to the nodes, preferring fixed ports, then saved ports, then free ports. A node that has lost required files gets new
    /// ports.
    /// </summary>
    /// <exception cref="DistributedApplicationException">A node has lost required files, but its port is fixed.</exception>
    private static Dictionary<string, NodePorts> AssignPorts(RedisTopologyResource topology, RuntimePlan runtime, PersistedState? saved)
    {
        var savedPorts = saved?.Ports ?? new Dictionary<string, NodePorts>();
        FreePorts.Reserve(savedPorts.Values.SelectMany(node => node.All));
        var lost = FindLostFiles(topology, runtime, saved);
        var names = topology.Shape.NodeNames(topology.Name);
        if (topology.Settings.FirstPort is { } first)
        {
            return lost.Count == 0
                ? FixedPorts.Assign(topology, first, savedPorts)
                : throw new DistributedApplicationException(
                    $"{string.Join(" and ", lost.Keys)} in the {ModeNames.Of(topology.Mode)} {topology.Name} lost its files "
                    + $"({lost.Values.First()}). Starting it empty on the same fixed port would erase the data on its replicas. "
                    + "Restore the files, or remove FirstPort so that only this node gets a new port and a replica replaces it. "
                    + $"If you no longer need the data, delete {runtime.Directory.Path}.");
        }

        return names.Index().ToDictionary(
            node => node.Item,
            node => (lost.ContainsKey(node.Item) ? null : savedPorts.GetValueOrDefault(node.Item))
                ?? topology.GetOrAllocatePorts(node.Item, node.Index),
            StringComparer.Ordinal);
    }
}
