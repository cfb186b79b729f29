namespace RaftNode.Server.Requests;

/// <summary>The group's decision on one attempt of a command. The default is that of a server on its own: it runs here.</summary>
/// <param name="Route">The way that the command takes.</param>
/// <param name="Error">The reply of a refused command.</param>
/// <param name="IsOfData">Whether the command reads or changes data.</param>
/// <param name="IsSentAhead">Whether the other members already have this long request. No guard may refuse it any more.</param>
internal readonly record struct Decision(Route Route, string? Error = null, bool IsOfData = false, bool IsSentAhead = false);

/// <summary>The ways of a command in a group: here, to the leader, an error, or a wait.</summary>
internal enum Route
{
    /// <summary>This server executes or queues the command.</summary>
    Here,

    /// <summary>This server forwards the command to the leader.</summary>
    Leader,

    Refused,

    /// <summary>The command waits for the connection to the leader, or for the replies to earlier commands on it.</summary>
    WaitForLeader,

    /// <summary>The read waits until this follower has the leader's commit index.</summary>
    WaitForReadIndex,

    /// <summary>The command waits for an election, a handover, or room in the log.</summary>
    WaitForGroup,

    /// <summary>The command of an escorted client waits at the former leader.</summary>
    WaitForHandover,

    /// <summary>The long request waits until its chunks are in the log.</summary>
    WaitForChunks,
}

/// <summary>The result of acting on a <see cref="Decision"/>, which tells the dispatcher what to do with the command.</summary>
internal enum GateOutcome
{
    /// <summary>The dispatcher executes or queues the command.</summary>
    Admitted,

    /// <summary>The gate has forwarded the command to the leader or has replied to it.</summary>
    Handled,

    /// <summary>The client is suspended. The command is dispatched again when the client resumes.</summary>
    Held,
}
