namespace RedisTopologies.Hosting.Model.Configuration;

/// <summary>Describes where the published nodes of a Raft group store their backups.</summary>
/// <param name="Location">The value of the <c>raft.backup</c> setting.</param>
internal sealed record PublishedBackup(string Location)
{
    public const string Setting = "raft.backup";

    /// <summary>The directory in each node's container where the backup volume is mounted.</summary>
    public const string Directory = "/backup";

    /// <summary>Gets the volume that the nodes share, or null if the backup is in an object store.</summary>
    public BackupVolume? Volume { get; init; }

    /// <summary>Gets the parameters that configure the object store, keyed by environment variable name.</summary>
    public IReadOnlyDictionary<string, ParameterResource> Secrets { get; init; } =
        new Dictionary<string, ParameterResource>(StringComparer.Ordinal);
}

/// <summary>Describes the volume that holds a Raft group's backups.</summary>
/// <param name="Name">The name of the volume or its claim.</param>
/// <param name="Storage">The size and storage class of the claim.</param>
internal sealed record BackupVolume(string Name, WorkloadOptions Storage);
