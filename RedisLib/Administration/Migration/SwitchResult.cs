namespace RedisLib.Administration.Migration;

/// <summary>The outcome of a switch.</summary>
/// <param name="OldMaster">The master or leader of the source, which is read-only now.</param>
/// <param name="NewMaster">The master or leader of the target.</param>
/// <param name="Pause">The time in which neither side took writes.</param>
/// <param name="IsSaved">
/// Whether the source stays read-only after a restart. If not, add <c>replicaof 127.0.0.1 0</c> to its configuration.
/// </param>
public sealed record SwitchResult(RedisEndpoint OldMaster, RedisEndpoint NewMaster, TimeSpan Pause, bool IsSaved);
