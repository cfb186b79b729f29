namespace RaftNode.Server.Features;

/// <summary>
/// Pauses writes before a shutdown so that replicas can catch up. A replica that is promoted afterward then has all acknowledged writes.
/// </summary>
internal interface IReplicaDrain
{
    /// <summary>Gets a value indicating whether the replicas have caught up or <c>shutdown-timeout</c> has elapsed.</summary>
    bool IsComplete { get; }

    /// <summary>Starts pausing writes. Returns false if there is no need to wait for replicas.</summary>
    bool TryBegin();

    /// <summary>Cancels the wait and resumes writes.</summary>
    void Abort();

    /// <summary>Logs the replicas that might be missing writes.</summary>
    void LogLagging();
}
