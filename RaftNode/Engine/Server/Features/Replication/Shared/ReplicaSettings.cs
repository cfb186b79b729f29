using RaftNode.Raft.Core.Membership;

namespace RaftNode.Server.Features.Replication.Shared;

/// <summary>The settings of a server that follows a master.</summary>
internal sealed class ReplicaSettings
{
    /// <summary>The value of <c>replicaof</c>, which REPLICAOF changes too.</summary>
    public HostAndPort? Master { get; set; }

    public string User { get; set; } = "";

    public string Password { get; set; } = "";

    /// <summary>The longest silence of the other end, for masters and replicas.</summary>
    public long TimeoutSeconds { get; set; } = 60;

    public bool IsReadOnly { get; set; } = true;

    /// <summary>Whether the link stops instead of copying a master that may have restarted with older data.</summary>
    /// <remarks>Null until the server starts, if it isn't configured: on in a Raft group, and off on a standalone server.</remarks>
    public bool? ProtectsData { get; set; }

    public bool ServesStaleData { get; set; } = true;

    public bool IgnoresMaxMemory { get; set; } = true;

    public string AnnouncedHost { get; set; } = "";

    public long AnnouncedPort { get; set; }

    /// <summary>Sentinel promotes the replica with the lowest priority above 0.</summary>
    public long Priority { get; set; } = 100;

    /// <summary>Whether Sentinel names this replica to clients.</summary>
    public bool IsAnnounced { get; set; } = true;
}
