using RedisLib;
using RedisLib.Connections;
using RedisLib.Resp;
using RedisLib.Slots;

namespace RedisTopologies.Testing;

/// <summary>One server of a topology. A method that breaks or restores it returns when the topology has seen the change.</summary>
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

    /// <summary>The node in Aspire's application model.</summary>
    public IRedisNodeResource Resource { get; }

    /// <summary>Such as <c>cache-1</c>.</summary>
    public string Name => Resource.Name;

    /// <summary>
    /// <c>master</c>, <c>replica</c> or <c>sentinel</c>; in a Raft group <c>leader</c>, <c>follower</c>, <c>learner</c> or
    /// <c>candidate</c>. Of a node that has no part in the topology now <c>not answering</c>, <c>paused</c> or <c>partitioned</c>; null of
    /// a spare one.
    /// </summary>
    public string? Role => Property(NodeProperties.Role);

    /// <summary>Whether the node takes writes: a master that runs, or the leader of a Raft group.</summary>
    public bool IsMaster => !HasEnded && !IsPaused && !IsPartitioned && Role is { } role && NodeProperties.MasterRoles.Contains(role);

    /// <summary>The number of hash slots that this master serves; all of them outside a cluster.</summary>
    internal int Slots => Property(NodeProperties.Slots) is { } slots ? SlotRanges(slots).Sum(range => range.Count) : HashSlot.Count;

    /// <summary>Whether the topology has seen the node in a role when it looked last.</summary>
    private bool HasRole => Role is { } role && !NodeProperties.AbsentRoles.Contains(role);

    private bool HasEnded => KnownResourceStates.TerminalStates.Contains(State?.State?.Text);

    private bool IsPaused => Property(NodeProperties.Paused) is not null;

    private bool IsPartitioned => Property(NodeProperties.Partitioned) is not null;

    private CustomResourceSnapshot? State => _application.StateOf(Resource);

    /// <summary>Ends the server without warning, as a crash does.</summary>
    public Task KillAsync() => BreakAsync("kill", () => HasEnded);

    /// <summary>Ends the server in order, as an update does.</summary>
    public Task StopAsync() => BreakAsync(KnownResourceCommands.StopCommand, () => HasEnded);

    /// <summary>Freezes the server: connections stay open and nothing answers, as when a machine hangs or its network is gone.</summary>
    public Task PauseAsync() => BreakAsync("pause", () => IsPaused);

    /// <summary>Cuts a node of a Raft group off from the others, as a broken network does; clients still reach it.</summary>
    /// <exception cref="NotSupportedException">The topology is no Raft group.</exception>
    public Task CutOffAsync() => TestApplication.HasCommand(Resource, "partition")
        ? BreakAsync("partition", () => IsPartitioned)
        : throw new NotSupportedException(
            $"{Name} can not be cut off from the other nodes alone, which only the nodes of a Raft group can: "
            + $"{nameof(PauseAsync)} makes it unreachable for everybody.");

    /// <summary>Brings the node back, whatever was done to it: starts it, lets it go on, or connects it to the others again.</summary>
    public async Task RecoverAsync()
    {
        if (IsPaused)
        {
            await _application.ExecuteAsync(Resource, "resume").ConfigureAwait(false);
        }

        if (IsPartitioned)
        {
            await _application.ExecuteAsync(Resource, "heal").ConfigureAwait(false);
        }

        if (HasEnded)
        {
            await _application.ExecuteAsync(Resource, KnownResourceCommands.StartCommand).ConfigureAwait(false);
        }

        await _application.WaitUntilAsync($"{Name} has a role again", () => HasRole).ConfigureAwait(false);
    }

    /// <summary>Sends a command to this server alone, such as <c>GET</c> to see whether a replica has a key.</summary>
    /// <exception cref="RedisException">The server does not answer, or answers with an error.</exception>
    public Task<RespValue> AskAsync(string command, params RedisArgument[] arguments) =>
        AskAsync(Resource, RedisCommand.Create(command, arguments), CancellationToken.None);

    /// <inheritdoc cref="AskAsync(string, RedisArgument[])"/>
    internal static async Task<RespValue> AskAsync(IRedisNodeResource node, RedisCommand command, CancellationToken cancellationToken)
    {
        var endpoint = node.GetEndpoint("tcp");
        var connection = new NodeConnection(new NodeConnectionOptions
        {
            Endpoint = new RedisEndpoint(endpoint.Host, endpoint.Port),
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

    /// <summary>The name of the node.</summary>
    public override string ToString() => Name;

    /// <summary>Whether the writes of a key come to this master. Only the masters of a cluster share the keys.</summary>
    internal bool Serves(string key) => Property(NodeProperties.Slots) is not { } slots
        || SlotRanges(slots).Any(range => HashSlot.Of(key) >= range.First && HashSlot.Of(key) <= range.Last);

    /// <summary>Reads ranges such as <c>0-5460 9000</c>.</summary>
    private static IEnumerable<SlotRange> SlotRanges(string text) => text.Split(' ')
        .Select(range => range.Split('-').Select(int.Parse).ToArray())
        .Select(ends => new SlotRange(ends[0], ends[^1]));

    /// <summary>
    /// Runs a command that breaks the node, and returns when the topology has seen it: in the role of the node, and so in the health of the
    /// topology.
    /// </summary>
    private async Task BreakAsync(string command, Func<bool> isBroken)
    {
        await _application.ExecuteAsync(Resource, command).ConfigureAwait(false);
        await _application.WaitUntilAsync(
            $"{_topology.Name} has seen that {Name} is gone", () => isBroken() && !HasRole && !_topology.IsHealthy).ConfigureAwait(false);
    }

    private string? Property(string name) => State?.Properties.FirstOrDefault(property => property.Name == name)?.Value as string;
}
