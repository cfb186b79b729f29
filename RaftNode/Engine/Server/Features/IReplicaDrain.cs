namespace RaftNode.Server.Features;

/// <summary>Holds writes before a shutdown, so that a replica that is promoted afterwards has all acknowledged ones.</summary>
internal interface IReplicaDrain
{
    /// <summary>Whether the replicas have caught up, or <c>shutdown-timeout</c> has passed.</summary>
    bool IsOver { get; }

    /// <summary>Begins to hold writes. Returns false if there is no need.</summary>
    bool TryBegin();

    /// <summary>Lets writes through again.</summary>
    void Abort();

    /// <summary>Logs the replicas that may lack writes.</summary>
    void LogLagging();
}
