using System.Globalization;
using RedisTopologies.Hosting.Network.Faults;

namespace RedisTopologies;

/// <summary>Describes a fault to inject into a Redis topology. Instances are immutable and can be used with any topology.</summary>
/// <remarks>
/// A fault targets the primary unless you call <see cref="OnNode"/>. In a cluster, it targets the primary that is receiving the most writes
/// unless you call <see cref="ForKey"/>. All faults except <see cref="KillPrimary"/> and <see cref="PausePrimary"/> require
/// <c>WithFaultInjection()</c> on the topology.
/// </remarks>
public sealed class Fault
{
    /// <summary>The duration of a fault in a check if none is specified. A local topology usually fails over within this time.</summary>
    internal static readonly TimeSpan DefaultDuration = TimeSpan.FromSeconds(5);

    /// <summary>The longest duration of a fault. It keeps a check at the default interval well below its write limit.</summary>
    private static readonly TimeSpan MaxDuration = TimeSpan.FromMinutes(10);

    private Fault(FaultDefinition definition, TimeSpan? duration)
    {
        if (duration <= TimeSpan.Zero || duration > MaxDuration)
        {
            throw new ArgumentOutOfRangeException(
                nameof(duration), duration, $"The duration must be greater than zero and at most {MaxDuration:c}.");
        }

        if (definition.Network?.Invoke(string.Empty).Error is { } error)
        {
            throw new ArgumentException(error);
        }

        (Definition, Duration) = (definition, duration);
    }

    /// <summary>
    /// Gets how long the fault lasts. If the value is <see langword="null"/>, the fault lasts 5 seconds in a check, or up to 60 seconds if
    /// a Sentinel or Cluster failover is late. Outside a check, it lasts until it is disposed.
    /// </summary>
    public TimeSpan? Duration { get; }

    internal FaultDefinition Definition { get; }

    /// <summary>Partitions the primary from all other nodes. Clients can still reach it.</summary>
    /// <param name="duration">The value of <see cref="Duration"/>.</param>
    public static Fault PartitionPrimary(TimeSpan? duration = null) =>
        new(new(node => $"partition {node}") { Network = node => new NetworkFault.Partition(node) }, duration);

    /// <summary>Kills the primary to simulate a crash, and restarts it when the fault ends.</summary>
    /// <inheritdoc cref="PartitionPrimary" path="/param"/>
    public static Fault KillPrimary(TimeSpan? duration = null) => new(new(node => $"kill {node}") { Action = FaultAction.Kill }, duration);

    /// <summary>Suspends the primary to simulate a hang, and resumes it when the fault ends.</summary>
    /// <inheritdoc cref="PartitionPrimary" path="/param"/>
    public static Fault PausePrimary(TimeSpan? duration = null) =>
        new(new(node => $"pause {node}") { Action = FaultAction.Pause }, duration);

    /// <summary>Delays replication, and then kills the primary so that the delayed data never reaches its replicas.</summary>
    /// <param name="lag">The replication delay, from 1 millisecond to 1 minute.</param>
    /// <param name="duration">The time from the kill to the restart.</param>
    public static Fault KillPrimaryWithReplicationLag(TimeSpan lag, TimeSpan? duration = null) => new(
        new(node => $"kill {node} with {Format(lag)} of replication lag")
        {
            Network = node => new NetworkFault.ReplicationLag(node, lag),
            Action = FaultAction.Kill,
            ActionDelay = lag,
        },
        duration);

    /// <summary>
    /// Lets the primary run a command, but resets the client's connection instead of delivering the reply. The fault ends after it has
    /// dropped the specified number of replies.
    /// </summary>
    /// <param name="command">The name of the command, such as <c>INCR</c>.</param>
    /// <param name="count">The number of replies to drop, from 1 to 1,000.</param>
    public static Fault DropReply(string command, int count = 1)
    {
        ArgumentNullException.ThrowIfNull(command);
        var replies = count == 1 ? "a reply" : string.Create(CultureInfo.InvariantCulture, $"{count} replies");
        return new(
            new(node => $"drop {replies} to {command} from {node}") { Network = node => new NetworkFault.DropReply(node, command, count) },
            duration: null);
    }

    /// <summary>Holds back all traffic between the primary and clients. Its peers can still reach it.</summary>
    /// <inheritdoc cref="PartitionPrimary" path="/param"/>
    public static Fault CutOffClients(TimeSpan? duration = null) =>
        new(new(node => $"cut off clients from {node}") { Network = node => new NetworkFault.ClientCut(node) }, duration);

    /// <summary>Delays everything that the primary sends to clients and peers.</summary>
    /// <param name="delay">The delay, from 1 millisecond to 1 minute.</param>
    /// <param name="duration">The value of <see cref="Duration"/>.</param>
    public static Fault AddLatency(TimeSpan delay, TimeSpan? duration = null) => new(
        new(node => $"add {Format(delay)} of latency to {node}") { Network = node => new NetworkFault.Latency(node, delay) }, duration);

    /// <summary>Delays the data that the primary replicates. If the primary is killed meanwhile, the delayed data is lost.</summary>
    /// <param name="lag">The delay, from 1 millisecond to 1 minute.</param>
    /// <param name="duration">The value of <see cref="Duration"/>.</param>
    public static Fault AddReplicationLag(TimeSpan lag, TimeSpan? duration = null) => new(
        new(node => $"delay replication from {node} by {Format(lag)}") { Network = node => new NetworkFault.ReplicationLag(node, lag) },
        duration);

    /// <summary>Limits the total rate of the traffic to and from the primary.</summary>
    /// <param name="bytesPerSecond">The limit, at least 1,024.</param>
    /// <param name="duration">The value of <see cref="Duration"/>.</param>
    public static Fault LimitBandwidth(long bytesPerSecond, TimeSpan? duration = null) => new(
        new(node => string.Create(CultureInfo.InvariantCulture, $"limit {node} to {bytesPerSecond} bytes per second"))
        {
            Network = node => new NetworkFault.BandwidthLimit(node, bytesPerSecond),
        },
        duration);

    /// <summary>Resets every connection to and from the primary once. Clients and peers can reconnect immediately.</summary>
    public static Fault ResetConnections() =>
        new(new(node => $"reset the connections of {node}") { Action = FaultAction.ResetConnections }, duration: null);

    /// <summary>Partitions the specified nodes from all other nodes. Clients can still reach both sides.</summary>
    /// <param name="nodes">The names of the nodes on one side, such as <c>cache-1</c>.</param>
    public static Fault Split(params IEnumerable<string> nodes)
    {
        ArgumentNullException.ThrowIfNull(nodes);
        string[] side = [.. nodes.Distinct(StringComparer.Ordinal)];
        return new(
            new(_ => $"split {string.Join(", ", side)} from the other nodes")
            {
                Network = _ => new NetworkFault.Partition(side),
                Nodes = side,
                HasFixedNodes = true,
            },
            duration: null);
    }

    /// <summary>Holds back what the primary sends to its peers. It still receives their traffic.</summary>
    /// <param name="to">The name of the only receiver to cut off, or <see langword="null"/> for all peers.</param>
    /// <param name="duration">The value of <see cref="Duration"/>.</param>
    public static Fault CutOneWay(string? to = null, TimeSpan? duration = null) => new(
        new(node => $"cut traffic from {node} to {to ?? "its peers"}") { Network = node => new NetworkFault.OneWayCut(node, to) },
        duration);

    /// <summary>Returns a copy of this fault with the specified duration.</summary>
    /// <param name="duration">The duration, at most 10 minutes.</param>
    public Fault For(TimeSpan duration) => new(Definition, duration);

    /// <summary>Returns a copy of this fault that targets the specified node instead of the primary.</summary>
    /// <param name="node">The name of the node, such as <c>cache-2</c>.</param>
    /// <exception cref="InvalidOperationException">The fault is a <see cref="Split"/>.</exception>
    public Fault OnNode(string node)
    {
        ArgumentException.ThrowIfNullOrEmpty(node);
        return Retarget([node], key: null);
    }

    /// <summary>Returns a copy of this fault that targets the primary that owns a key. The key matters only in a cluster.</summary>
    /// <param name="key">The key as it is stored, including any prefix that the client adds.</param>
    /// <exception cref="InvalidOperationException">The fault is a <see cref="Split"/>.</exception>
    public Fault ForKey(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return Retarget([], key);
    }

    /// <summary>Returns a description of the fault, such as <c>partition the primary</c>.</summary>
    public override string ToString() => Definition.Describe(Definition.Nodes is [var node] ? node : "the primary");

    private static string Format(TimeSpan delay) => string.Create(CultureInfo.InvariantCulture, $"{delay.TotalMilliseconds:0} ms");

    private Fault Retarget(string[] nodes, string? key) => Definition.HasFixedNodes
        ? throw new InvalidOperationException($"A split can't be given another target. Pass its nodes to {nameof(Split)}.")
        : new(Definition with { Nodes = nodes, Key = key }, Duration);
}

/// <summary>Specifies what a fault does to its target once, in addition to any lasting network fault.</summary>
internal enum FaultAction
{
    None,
    Kill,
    Pause,
    ResetConnections,
}

/// <summary>Defines the steps and the target of a <see cref="Fault"/>.</summary>
/// <param name="Describe">Returns the description of the fault for the name of its target.</param>
internal sealed record FaultDefinition(Func<string, string> Describe)
{
    /// <summary>Gets a function that creates the network fault for the name of the target, or null if there is none.</summary>
    public Func<string, NetworkFault>? Network { get; init; }

    public FaultAction Action { get; init; }

    /// <summary>Gets the time that the network fault needs to take full effect before the action.</summary>
    public TimeSpan ActionDelay { get; init; }

    /// <summary>Gets the nodes that the fault names. If there are none, it targets a primary.</summary>
    public IReadOnlyList<string> Nodes { get; init; } = [];

    public bool HasFixedNodes { get; init; }

    /// <summary>Gets the key whose primary is the target, or null to select the primary by its writes.</summary>
    public string? Key { get; init; }

    public bool StopsNode => Action is FaultAction.Kill or FaultAction.Pause;
}
