namespace NodeAgent.Core.Messages;

/// <summary>Specifies what an agent is asked to do. Every reply is a <see cref="NodeStatus"/>.</summary>
internal enum RequestKind
{
    /// <summary>Asks only for the status.</summary>
    Status,

    /// <summary>Asks for a vote that makes the sender the primary of a shard.</summary>
    Claim,

    /// <summary>Reports that the sender is a shard's primary, and that its server responds.</summary>
    Heartbeat,

    /// <summary>Asks the node to save a ballot, and to look for a primary at once.</summary>
    Notice,

    /// <summary>Runs an operator's command, such as <c>promote</c>.</summary>
    Command,

    /// <summary>Asks the leader of a Raft group to remove a member.</summary>
    RemoveMember,

    /// <summary>Asks the leader of a Raft group to transfer leadership to a member.</summary>
    TransferLeadership,

    /// <summary>Asks a cluster's primary to hand its role to the replica that <see cref="Request.Command"/> names.</summary>
    HandOver,

    /// <summary>Asks a cluster's first node to stop moving slots for a while. The result is a success once no slot is moving.</summary>
    PauseResharding,

    /// <summary>Asks a cluster's second node to read, save or delete its copy of a file that describes a slot move.</summary>
    MoveFile,

    /// <summary>Asks a local cluster node for <see cref="NodeStatus.NodeIds"/>.</summary>
    NodeIds,
}

/// <summary>Holds the hashes of the password that a node had, and of the one that it has been updated to.</summary>
internal sealed record PasswordChange(string From, string To);

/// <summary>Describes a local node's data from version 0.7 or earlier, in which the AppHost tracked the roles.</summary>
/// <param name="Primary">The primary that the node had copied, or null if the node may have writes of its own.</param>
/// <param name="IsCurrent">Whether the node had that primary's latest writes.</param>
internal sealed record EarlierCopy(string? Primary, bool IsCurrent)
{
    /// <summary>Gets the configuration epoch of a cluster primary. The epoch increases with each failover.</summary>
    public long ClusterEpoch { get; init; }
}

/// <summary>Represents a message from another agent, or from an operator's command.</summary>
/// <param name="Kind">The kind of request.</param>
/// <param name="Sender">The name of the node that sent the request.</param>
internal sealed record Request(RequestKind Kind, string Sender)
{
    /// <summary>Gets the ID of the shard that the request is about, or null if it's about none.</summary>
    public string? Shard { get; init; }

    /// <summary>Gets the claim, or what the sender wants the node to save.</summary>
    public Ballot? Ballot { get; init; }

    /// <summary>Gets the newest epoch that the sender of a claim has taken into account.</summary>
    public long Replaces { get; init; }

    /// <summary>Gets a value indicating whether an operator has ordered the claim, so that every node must accept it.</summary>
    public bool IsForced { get; init; }

    /// <summary>Gets a value indicating whether an operator has chosen the sender's data over that of a second primary.</summary>
    public bool IsChoice { get; init; }

    /// <summary>Gets the term that a heartbeat renews, or that a handover ends.</summary>
    public Term? Term { get; init; }

    /// <summary>Gets the name and the arguments of an operator's command, or the arguments of another kind of request.</summary>
    public IReadOnlyList<string>? Command { get; init; }

    /// <summary>Gets the ID of the Raft member that the request is about.</summary>
    public long Member { get; init; }

    /// <summary>Gets the change of password that the sender is going through, or null.</summary>
    public PasswordChange? PasswordChange { get; init; }

    /// <summary>Gets the size of a local topology in the format of a shape file. Only the AppHost sends it.</summary>
    public string? Shape { get; init; }

    /// <summary>Gets the origin of a local node's data, in case it has no record. The AppHost sends it together with the shape.</summary>
    public EarlierCopy? EarlierCopy { get; init; }
}
