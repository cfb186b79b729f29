using RedisLib;
using RedisLib.Connections;
using RedisLib.Resp;
using RedisLib.Slots;

namespace RedisTopologies.Testing;

/// <summary>
/// Represents a node in a topology under test. Methods that inject or recover from a fault complete once the topology's state reflects the
/// change.
/// </summary>
public sealed class TestNode
{
    private readonly TestApplication _application;
    private readonly TestTopology _topology;

    internal TestNode(TestApplication application, TestTopology topology, IRedisNodeResource resource)
    {
        _application = application;
        _topology = topology;
        Resource = resource;
    }

    /// <summary>Gets the node's resource in the Aspire application model.</summary>
    public IRedisNodeResource Resource { get; }

    /// <summary>Gets the name of the node, such as <c>cache-1</c>.</summary>
    public string Name => Resource.Name;

    /// <summary>Gets the node's current role, or <see langword="null"/> for a spare node.</summary>
    /// <remarks>
    /// The role is <c>master</c>, <c>replica</c> or <c>sentinel</c>. In a Raft group, it is <c>leader</c>, <c>follower</c>, <c>learner</c>
    /// or <c>candidate</c>. An unavailable node reports <c>not answering</c>, <c>paused</c> or <c>partitioned</c>.
    /// </remarks>
    public string? Role => Property(NodeProperties.Role);

    /// <summary>
    /// Gets a value indicating whether the node is a running primary, that is, a Redis master or a Raft leader. The value is
    /// <see langword="false"/> for a primary that is partitioned or has been replaced, even if it still accepts writes.
    /// </summary>
    public bool IsPrimary => !HasExited && !IsPaused && !IsPartitioned && Role is { } role && NodeProperties.PrimaryRoles.Contains(role)
        && !_topology.Runner.DeposedPrimaries.Contains(Name);

    /// <summary>Gets the number of hash slots that this primary serves. Outside a cluster, a primary serves all slots.</summary>
    internal int Slots => Property(NodeProperties.Slots) is { } slots ? SlotRanges(slots).Sum(range => range.Count) : HashSlot.Count;

    /// <summary>Gets a value indicating whether the node had an active role when the topology was last polled.</summary>
    private bool HasRole => Role is { } role && !NodeProperties.UnavailableRoles.Contains(role);

    private bool HasExited => KnownResourceStates.TerminalStates.Contains(State?.State?.Text);

    private bool IsPaused => Property(NodeProperties.Paused) is not null;

    private bool IsPartitioned => Property(NodeProperties.Partitioned) is not null;

    private bool HasNetworkFaults => Property(NodeProperties.Faults) is not null;

    private CustomResourceSnapshot? State => _application.GetState(Resource);

    /// <summary>Kills the server process to simulate a crash.</summary>
    public Task KillAsync() => InjectFaultAsync("kill", () => HasExited);

    /// <summary>Shuts down the server gracefully, as during an upgrade.</summary>
    public Task StopAsync() => InjectFaultAsync(KnownResourceCommands.StopCommand, () => HasExited);

    /// <summary>
    /// Pauses the server to simulate a hung machine or a network outage. Connections stay open, but the server doesn't respond.
    /// </summary>
    public Task PauseAsync() => InjectFaultAsync("pause", () => IsPaused);

    /// <summary>Partitions the node from the other nodes. Clients can still reach the node.</summary>
    /// <exception cref="NotSupportedException">The topology has no fault injection and is not a Raft group.</exception>
    public Task PartitionAsync() => TestApplication.HasCommand(Resource, "partition")
        ? InjectFaultAsync("partition", () => IsPartitioned)
        : throw new NotSupportedException(
            $"{Name} can't be partitioned from the other nodes because {_topology.Name} has no fault injection. "
            + "Call WithFaultInjection() on the topology. "
            + $"Use {nameof(PauseAsync)} to make it unreachable to both nodes and clients.");

    /// <summary>
    /// Recovers the node from any injected faults by resuming it, healing its network faults, or restarting it, as needed. A primary that
    /// a forced failover has replaced becomes a replica.
    /// </summary>
    public async Task RecoverAsync()
    {
        await EndFaultsAsync().ConfigureAwait(false);
        await _topology.Runner.DemoteIfDeposedAsync(Name).ConfigureAwait(false);
    }

    /// <summary>Resumes, heals and restarts the node as needed, and waits until it has a role.</summary>
    internal async Task EndFaultsAsync()
    {
        if (IsPaused)
        {
            await _application.ExecuteAsync(Resource, "resume").ConfigureAwait(false);
        }

        if (IsPartitioned || HasNetworkFaults)
        {
            await _application.ExecuteAsync(Resource, "heal").ConfigureAwait(false);
        }

        if (HasExited)
        {
            await _application.ExecuteAsync(Resource, KnownResourceCommands.StartCommand).ConfigureAwait(false);
        }

        await _application.WaitUntilAsync($"{Name} has a role again", () => HasRole).ConfigureAwait(false);
    }

    /// <summary>Sends a command directly to this node. For example, send <c>GET</c> to check whether a replica has a key.</summary>
    /// <exception cref="RedisException">The server returned an error or didn't reply.</exception>
    public Task<RespValue> AskAsync(string command, params RedisArgument[] arguments) =>
        AskAsync(Resource, RedisCommand.Create(command, arguments), CancellationToken.None);

    /// <inheritdoc cref="AskAsync(string, RedisArgument[])"/>
    internal static async Task<RespValue> AskAsync(IRedisNodeResource node, RedisCommand command, CancellationToken cancellationToken)
    {
        var endpoint = node.GetEndpoint("tcp");
        var connection = new NodeConnection(new NodeConnectionOptions
        {
            Endpoint = node.GetDirectEndpoint(),
            Tls = endpoint.TlsEnabled ? node.Topology.Tls : null,
            Password = node.Topology.PasswordParameter is { } password
                ? await password.GetValueAsync(cancellationToken).ConfigureAwait(false)
                : null,
        });
        await using (connection.ConfigureAwait(false))
        {
            await connection.WaitUntilConnectedAsync(cancellationToken).ConfigureAwait(false);
            return await connection.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the name of the node.</summary>
    public override string ToString() => Name;

    /// <summary>Determines whether this primary owns the specified key. Outside a cluster, a primary owns every key.</summary>
    internal bool Serves(string key) => Property(NodeProperties.Slots) is not { } slots
        || SlotRanges(slots).Any(range => HashSlot.Of(key) >= range.First && HashSlot.Of(key) <= range.Last);

    /// <summary>Parses a list of hash slot ranges, such as <c>0-5460 9000</c>.</summary>
    private static IEnumerable<SlotRange> SlotRanges(string text) => text.Split(' ')
        .Select(range => range.Split('-').Select(int.Parse).ToArray())
        .Select(ends => new SlotRange(ends[0], ends[^1]));

    /// <summary>
    /// Executes a fault injection command, and waits until both the node's role and the topology's health reflect the fault.
    /// </summary>
    private async Task InjectFaultAsync(string command, Func<bool> isFaulted)
    {
        await _application.ExecuteAsync(Resource, command).ConfigureAwait(false);
        await _application.WaitUntilAsync(
            $"{_topology.Name} has detected that {Name} is unavailable",
            () => isFaulted() && !HasRole && !_topology.IsHealthy).ConfigureAwait(false);
    }

    private string? Property(string name) => State?.Properties.FirstOrDefault(property => property.Name == name)?.Value as string;
}
