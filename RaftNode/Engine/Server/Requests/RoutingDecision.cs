namespace RaftNode.Server.Requests;

/// <summary>
/// Represents the Raft routing decision for one attempt to run a command. The default value means that the command runs locally, as on a
/// standalone server.
/// </summary>
/// <param name="Route">The route of the command.</param>
/// <param name="Error">The error reply if the command is rejected.</param>
/// <param name="AccessesData">Whether the command reads or writes data.</param>
/// <param name="IsSentAhead">
/// Whether this large request has already been replicated to the other nodes. If so, guards can no longer reject it.
/// </param>
internal readonly record struct RoutingDecision(Route Route, string? Error = null, bool AccessesData = false, bool IsSentAhead = false);

/// <summary>Specifies how a Raft node handles a command: it executes, forwards, rejects or delays the command.</summary>
internal enum Route
{
    /// <summary>This server executes or queues the command.</summary>
    Local,

    /// <summary>This server forwards the command to the leader.</summary>
    Leader,

    Rejected,

    /// <summary>The command waits for a connection to the leader, or for the replies to commands that were forwarded earlier.</summary>
    WaitForLeader,

    /// <summary>The read waits until this follower has caught up with the leader's commit index.</summary>
    WaitForReadIndex,

    /// <summary>The command waits for an election, a leadership transfer or free space in the Raft log.</summary>
    WaitForRaft,

    /// <summary>The command waits on the former leader, which is forwarding this client's requests after a leadership transfer.</summary>
    WaitForTransfer,

    /// <summary>The request is large and waits until all of its chunks are in the Raft log.</summary>
    WaitForChunks,
}

/// <summary>Specifies what the dispatcher does with a command after the Raft gate has acted on a <see cref="RoutingDecision"/>.</summary>
internal enum GateResult
{
    /// <summary>The dispatcher executes or queues the command.</summary>
    Admitted,

    /// <summary>The gate has forwarded the command to the leader or has replied to it.</summary>
    Handled,

    /// <summary>The client is suspended. The command is dispatched again when the client resumes.</summary>
    Held,
}
