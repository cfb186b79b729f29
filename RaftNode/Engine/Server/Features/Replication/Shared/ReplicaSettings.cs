using RaftNode.Raft.Core.Membership;

namespace RaftNode.Server.Features.Replication.Shared;

/// <summary>Holds the replication settings that apply to a replica.</summary>
internal sealed class ReplicaSettings
{
    /// <summary>Gets or sets the value of <c>replicaof</c>. The REPLICAOF command also updates this value.</summary>
    public HostAndPort? Master { get; set; }

    public string User { get; set; } = "";

    public string Password { get; set; } = "";

    /// <summary>Gets or sets the replication timeout (<c>repl-timeout</c>), in seconds. Both masters and replicas use this value.</summary>
    public long TimeoutSeconds { get; set; } = 60;

    public bool IsReadOnly { get; set; } = true;

    /// <summary>
    /// Gets or sets whether the link stops instead of resynchronizing from a master that may have restarted with older data.
    /// </summary>
    /// <remarks>
    /// If not configured, the value is null until startup. It then defaults to true in a Raft group and false on a standalone server.
    /// </remarks>
    public bool? ProtectsData { get; set; }

    public bool ServesStaleData { get; set; } = true;

    public bool IgnoresMaxMemory { get; set; } = true;

    public string AnnouncedHost { get; set; } = "";

    public long AnnouncedPort { get; set; }

    /// <summary>Gets or sets the failover priority. Sentinel promotes the replica with the lowest nonzero value.</summary>
    public long Priority { get; set; } = 100;

    /// <summary>Gets or sets whether Sentinel reports this replica to clients.</summary>
    public bool IsAnnounced { get; set; } = true;
}
