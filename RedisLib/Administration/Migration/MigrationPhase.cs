namespace RedisLib.Administration.Migration;

/// <summary>Specifies the phase of a migration, as determined from the state of the source and target servers.</summary>
public enum MigrationPhase
{
    /// <summary>The target is not replicating from the source.</summary>
    Apart,

    /// <summary>
    /// The target is read-only and is not replicating, because an earlier migration retired it or this migration was canceled.
    /// </summary>
    TargetRetired,

    /// <summary>The target is configured to replicate from the source but is not currently connected.</summary>
    Connecting,

    /// <summary>The target is receiving or loading a snapshot of the source.</summary>
    Copying,

    /// <summary>The target has loaded the snapshot and is replicating new writes.</summary>
    Following,

    /// <summary>A switchover was interrupted, and neither side accepts writes. Retry the switchover or cancel the migration.</summary>
    Interrupted,

    /// <summary>The switchover is complete. The target accepts writes, and the source is retired.</summary>
    Switched,

    /// <summary>
    /// The source was restarted or replaced and may have older data than the target. Call <see cref="RedisMigration.KeepTargetAsync"/> to
    /// keep the target's data, or <see cref="RedisMigration.CancelAsync"/> to keep the source's data.
    /// </summary>
    SourceRestarted,

    /// <summary>
    /// The source is retired, and the target is writable but is missing the source's data. Call <see cref="RedisMigration.CancelAsync"/> to
    /// make the source writable again.
    /// </summary>
    TargetLostData,
}
