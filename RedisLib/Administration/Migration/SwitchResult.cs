namespace RedisLib.Administration.Migration;

/// <summary>Represents the result of a switchover.</summary>
/// <param name="OldMaster">The source's master or leader, which is now read-only.</param>
/// <param name="NewMaster">The target's master or leader.</param>
/// <param name="Pause">The time during which neither side accepted writes.</param>
/// <param name="IsSaved">
/// Whether the source will remain read-only after a restart. If <see langword="false"/>, add <c>replicaof 127.0.0.1 0</c> to its
/// configuration file.
/// </param>
public sealed record SwitchResult(RedisEndpoint OldMaster, RedisEndpoint NewMaster, TimeSpan Pause, bool IsSaved);
