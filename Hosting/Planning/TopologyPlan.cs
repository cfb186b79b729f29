using System.Net;
using System.Net.Sockets;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Planning.Encryption;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Planning;

/// <summary>
/// Holds the nodes of a topology, and the runtime, ports, directories and TLS configuration that were chosen for them in this run.
/// </summary>
internal sealed class TopologyPlan
{
    private readonly Dictionary<string, NodePorts> _ports;
    private readonly Func<string, string> _generateVolumeName;

    /// <summary>Plans the nodes of a topology and reserves their ports.</summary>
    /// <param name="topology">The topology.</param>
    /// <param name="runtime">The plan for running the topology on this machine.</param>
    /// <param name="freePorts">The free ports that earlier plans took for the topology's nodes. Newly taken ports are added.</param>
    /// <param name="generateVolumeName">Returns Aspire's default name for the data volume of a node.</param>
    /// <exception cref="DistributedApplicationException">The settings conflict with the persisted data.</exception>
    public TopologyPlan(
        RedisTopologyResource topology,
        RuntimePlan runtime,
        Dictionary<string, NodePorts> freePorts,
        Func<string, string> generateVolumeName)
    {
        var settings = topology.Settings;
        _generateVolumeName = generateVolumeName;
        (Resource, Decision, Directory, AnnounceAddress) = (topology, runtime.Decision, runtime.Directory, runtime.AnnounceAddress);
        IsPersistent = runtime.IsPersistent;
        Server = Decision.IsContainer ? ServerRelease.FromImage(settings.Image) : Machine.ServerProgram(Executable).Release;
        Tls = runtime.Tls.Value;
        SavedState = runtime.SavedState;

        // The nodes of the previous run must all exist until a resize has moved their data.
        var savedNodes = SavedState is not null && topology.IsResizable ? Membership.GetHighestNumber(SavedState) : 0;
        Shape = topology.Shape.WithSpares(Math.Max(topology.Shape.Spares, savedNodes - topology.Shape.Size.DataNodes));
        _ports = PortAssignment.ForNodes(topology, Shape, SavedState, freePorts);
        _ports = Tls is { HasPlaintextPorts: true } ? PortAssignment.WithTlsPorts(_ports, SavedState) : _ports;
        _ports = topology.HasLocalAgents
            ? PortAssignment.WithAgentPorts(_ports, IsPersistent ? SavedState : null)
            : _ports.ToDictionary(node => node.Key, node => node.Value with { AgentPort = null }, StringComparer.Ordinal);
        RelayPort = Shape.HasMovingPrimary ? settings.RelayPort ?? PortAssignment.ForRelay(SavedState, _ports) : null;
        Membership = Membership.Create(Shape, Name, SavedState);
        Faults = FaultPlan.Create(topology, runtime, _ports);
        FaultRelayPorts =
            IsPersistent && Faults.HasRelay ? PortAssignment.ForFaultRelay(SavedState?.FaultRelayPorts, _ports.Values.Single()) : null;
        SessionDirectory = Directory.IsPersistent && ((Tls is not null && !IsPersistent) || Faults.DrillServers.Count > 0)
            ? new(topology.TemporaryPath, Name, isPersistent: false)
            : Directory;
        KeyDirectory = IsPersistent ? new(PersistentKeys.GetDirectory(Directory.Path), Name, isPersistent: true) : SessionDirectory;
        if (ValidateRdbVersion(settings) is { } error)
        {
            throw new DistributedApplicationException($"{Name}: {error}");
        }

        Nodes = [.. Shape.NodeNames(Name).Select((name, index) => CreateNode(name, isSentinel: index >= Shape.DataNodes))];
        DataNodes = [.. Nodes.Where(node => !node.IsSentinel)];
        Sentinels = [.. Nodes.Where(node => node.IsSentinel)];
        DrillServers = [.. Faults.DrillServers.Select(name => CreateNode(name, isSentinel: false))];
    }

    public RedisTopologyResource Resource { get; }

    public string Name => Resource.Name;

    /// <summary>Gets the shape of the topology, including the nodes of the previous run that the AppHost no longer declares.</summary>
    public TopologyShape Shape { get; }

    /// <summary>Gets the data nodes, including spare nodes, followed by the sentinels, each in name order.</summary>
    public IReadOnlyList<IRedisNodeResource> Nodes { get; }

    public IReadOnlyList<IRedisNodeResource> DataNodes { get; }

    public IReadOnlyList<IRedisNodeResource> Sentinels { get; }

    /// <summary>Gets the hidden servers that hold a copy of the data during a drill. They aren't among the <see cref="Nodes"/>.</summary>
    public IReadOnlyList<IRedisNodeResource> DrillServers { get; }

    /// <summary>Gets the nodes that are currently part of the topology, excluding spare and removed nodes.</summary>
    public IReadOnlyList<IRedisNodeResource> Members => [.. Nodes.Where(node => Membership.Includes(node.Name))];

    /// <summary>Gets the names of the data nodes that are currently part of the topology.</summary>
    public IReadOnlyList<string> DataMembers => [.. DataNodes.Select(node => node.Name).Where(Membership.Includes)];

    public RuntimeDecision Decision { get; }

    public TopologyDirectory Directory { get; }

    /// <summary>Gets the state that the previous run saved, or null if there is none.</summary>
    public PersistedState? SavedState { get; }

    /// <summary>Gets the address that the nodes announce to each other and to clients.</summary>
    public IPAddress AnnounceAddress { get; }

    /// <summary>Gets the name of the endpoint that nodes announce to each other and that the connection string uses.</summary>
    public string AnnouncedEndpointName =>
        Tls is { HasPlaintextPorts: true } ? RedisTopologyResource.TlsEndpointName : RedisTopologyResource.EndpointName;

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
    public bool HasForwarder => Decision.IsContainer && (Faults.Tunnels.Count > 0 || (IsOnLoopback && IsIPv4 && _ports.Count > 1));

    /// <summary>Gets the program that a process node runs, followed by its leading arguments.</summary>
    public string[] CommandLine => Machine.GetCommandLine(Executable);

    /// <summary>Gets the current membership of the topology. Nodes outside it start only when they are added.</summary>
    public Membership Membership { get; }

    /// <summary>Gets the Redis or Valkey version that the nodes run, or null if it is unknown.</summary>
    public ServerRelease? Server { get; }

    /// <summary>Gets the TLS configuration, or null if TLS is disabled.</summary>
    public TlsPlan? Tls { get; }

    /// <summary>Gets or sets the TLS configuration of the other topology in a migration, whose certificate the nodes also trust.</summary>
    public TlsPlan? PartnerTls { get; set; }

    /// <summary>Gets the contents of each node's certificate and key files, keyed by file name.</summary>
    public IReadOnlyDictionary<string, string> TlsFiles => Tls?.GetFiles(PartnerTls) ?? [];

    /// <summary>
    /// Gets the directory for the TLS keys of process nodes. It is separate from a persistent data directory, which users may copy or
    /// share.
    /// </summary>
    public TopologyDirectory KeyDirectory { get; }

    /// <summary>Gets the directory for files that must not outlive the AppHost, such as those of drill servers.</summary>
    public TopologyDirectory SessionDirectory { get; }

    public FaultPlan Faults { get; }

    /// <summary>Gets the ports that clients use in place of a persistent server's own, or null if it has no fault relay.</summary>
    public NodePorts? FaultRelayPorts { get; }

    /// <summary>Gets the ports that are saved with the data, keyed by node name.</summary>
    public IReadOnlyDictionary<string, NodePorts> AssignedPorts => _ports;

    /// <summary>Gets the port of the relay that forwards to the primary, or null if the topology has no relay.</summary>
    public int? RelayPort { get; }

    /// <summary>Gets a value indicating whether the nodes keep running after the AppHost exits.</summary>
    public bool IsPersistent { get; }

    private string Executable => Decision.GetExecutable(Resource.Settings);

    /// <summary>Determines whether a set of resource names includes the topology or one of its nodes.</summary>
    public bool IsAmong(IReadOnlySet<string> names) => names.Contains(Name) || Nodes.Any(node => names.Contains(node.Name));

    /// <summary>Returns the ports that a node announces. A drill server announces the ports on which it listens.</summary>
    public NodePorts GetPorts(string node) => _ports.TryGetValue(node, out var ports) ? FaultRelayPorts ?? ports : Faults.DirectPorts[node];

    /// <summary>Returns the directory that contains the files of a process node.</summary>
    public TopologyDirectory GetDirectory(string node) => Faults.DrillServers.Contains(node) ? SessionDirectory : Directory;

    /// <summary>Returns the host name at which forwarders and drill servers reach a container node.</summary>
    /// <remarks>A persistent server has no forwarder, so it has only the network alias that Aspire gives every container.</remarks>
    public string GetNodeHost(string node) =>
        FaultRelayPorts is not null && _ports.ContainsKey(node) ? node : AnnounceAddresses.GetNodeHost(GetPorts(node).Port);

    /// <summary>Returns the ports on which a node listens.</summary>
    public NodePorts GetDirectPorts(string node) => Faults.DirectPorts.GetValueOrDefault(node) ?? _ports[node];

    /// <summary>
    /// Returns the name of a container node's data volume. The volume is temporary unless the topology persists its data.
    /// </summary>
    public string GetVolumeName(string node) =>
        !Directory.IsPersistent ? GetTemporaryVolumeName(node)
        : Resource.Settings.VolumeName is { } prefix ? $"{prefix}-{node}"
        : _generateVolumeName(node);

    /// <summary>Returns the name of a node's temporary volume, which is deleted when this process exits.</summary>
    public string GetTemporaryVolumeName(string node) => TemporaryVolumes.GetName(Directory.Path, node);

    /// <summary>Writes the CA certificates that a local client must trust to a file, and returns the directory that contains it.</summary>
    public string WriteCaBundle()
    {
        KeyDirectory.Acquire();
        ExitCleanup.Shared.RemoveDirectoryAtExit(KeyDirectory);
        const string file = Model.Configuration.TlsFiles.CaBundle;
        PrivateFiles.Write(Path.Combine(KeyDirectory.Path, file), TlsFiles[file]);
        return KeyDirectory.Path;
    }

    private IRedisNodeResource CreateNode(string name, bool isSentinel) => Decision.IsContainer
        ? new RedisNodeContainerResource(name, Resource.Settings.CommandInContainer, Resource, isSentinel)
        : new RedisNodeProcessResource(
            name, Resource.HasLocalAgents ? LocalAgent.Dotnet : CommandLine[0], GetDirectory(name).GetNodePath(name), Resource, isSentinel);

    private string? ValidateRdbVersion(TopologySettings settings)
    {
        var files = Decision.IsContainer && settings.UseDataVolumes ? [] : Membership.Members.Select(node => Path.Combine(
            Directory.GetNodePath(node), NodeConfiguration.GetAofDirectory(Membership.RemovalCounts.GetValueOrDefault(node))));
        var recorded = Decision.IsContainer ? SavedState?.ContainerFormat : null;
        return Directory.IsPersistent && Server is { } server ? RdbCompatibility.Validate(server, settings, files, recorded) : null;
    }
}
