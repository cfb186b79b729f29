namespace RedisLib.Administration.Migration;

/// <summary>The phase of a migration, as the servers of both sides show it.</summary>
public enum MigrationPhase
{
    /// <summary>The target does not follow the source.</summary>
    Apart,

    /// <summary>The target is read-only and follows no server: an earlier migration left it, or this one was cancelled.</summary>
    TargetRetired,

    /// <summary>The target has no link to the source at present.</summary>
    Connecting,

    /// <summary>The target receives or loads a copy of all data.</summary>
    Copying,

    /// <summary>The target has the copy and gets each new write.</summary>
    Following,

    /// <summary>A switch was broken off halfway, so neither side takes writes. Switch again, or cancel.</summary>
    Interrupted,

    /// <summary>The target takes the writes, and the source is retired.</summary>
    Switched,

    /// <summary>
    /// The source has restarted or was replaced, and may have older data than the target's copy. Choose the data to keep with
    /// <see cref="RedisMigration.KeepTargetAsync"/> or <see cref="RedisMigration.CancelAsync"/>.
    /// </summary>
    SourceRestarted,

    /// <summary>
    /// The source is retired, and the target is writable but lacks the source's data. <see cref="RedisMigration.CancelAsync"/> gives the
    /// writes back to the source.
    /// </summary>
    TargetLostData,
}
