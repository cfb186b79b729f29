using RedisLib;

namespace NodeAgent.Core.Messages;

/// <summary>Holds the addresses of a node's server.</summary>
/// <param name="Host">The IP address that other nodes connect to, or the host name if the node has no such address.</param>
/// <param name="Name">The host name that clients can resolve.</param>
/// <param name="Port">The port for clients.</param>
/// <param name="BusPort">The port of the cluster bus or of the Raft transport, or 0.</param>
/// <param name="PeerTlsPort">The TLS port that only other cluster nodes use, or 0.</param>
internal sealed record NodeAddress(string Host, string Name, int Port, int BusPort = 0, int PeerTlsPort = 0)
{
    /// <summary>Returns whether an endpoint has this server's IP address or host name, and its port.</summary>
    public bool IsAt(RedisEndpoint endpoint) => endpoint.Port == Port && (endpoint.Host == Host || endpoint.Host == Name);
}

/// <summary>Holds the result of an operator's command.</summary>
internal sealed record CommandResult(bool IsSuccess, string Message);

/// <summary>Describes a node. An agent can report it while its server is loading or down.</summary>
internal sealed record NodeStatus(string Name, NodeAddress Address)
{
    public bool IsReady { get; init; }

    /// <summary>Gets the reason why the node isn't ready, or null.</summary>
    public string? Problem { get; init; }

    public bool IsStopping { get; init; }

    /// <summary>Gets a value indicating whether the node intends to stop so that a newer revision can replace it.</summary>
    public bool IsGivingWay { get; init; }

    /// <summary>Gets the SHA-256 hash of the password that the node was deployed with, or null if it has none.</summary>
    public string? PasswordHash { get; init; }

    /// <summary>Gets the hash of the password that the node had before, if it still accepts that password.</summary>
    public string? PreviousPasswordHash { get; init; }

    public string? Machine { get; init; }

    public string? Zone { get; init; }

    /// <summary>Gets the state of a Redis server's data, or null if the node isn't such a server.</summary>
    public CopyStatus? Copy { get; init; }

    /// <summary>Gets what the node knew about the requested shard before it handled the request.</summary>
    public Vote? Vote { get; init; }

    /// <summary>Gets the reply of a Raft node's server to <c>RAFT.INFO</c>.</summary>
    public string? RaftInfo { get; init; }

    /// <summary>Gets the name of each node that a local cluster node knows, keyed by node ID.</summary>
    public IReadOnlyDictionary<string, string>? NodeIds { get; init; }

    /// <summary>Gets the progress toward the shape in the request, or null if the request had none.</summary>
    public CommandResult? Resize { get; init; }

    /// <summary>Gets the progress of the last request to move slots that this node has worked on, or null.</summary>
    public SlotMoveStatus? SlotMove { get; init; }

    public CommandResult? Result { get; init; }
}

/// <summary>Describes the progress of a request to move a local cluster's slots.</summary>
/// <param name="Id">The ID of the request.</param>
/// <param name="Warnings">The failovers, evictions, and other events that the user has to know about.</param>
internal sealed record SlotMoveStatus(string Id, IReadOnlyList<string> Warnings)
{
    /// <summary>Gets the current step, or null if no slot is moving.</summary>
    public string? Step { get; init; }

    /// <summary>Gets an error that would recur until the data or the configuration changes, or null.</summary>
    public string? Blocker { get; init; }
}
