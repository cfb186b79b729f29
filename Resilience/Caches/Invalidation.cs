namespace RedisTopologies.Resilience.Caches;

/// <summary>An operation that removes entries from a cache. Repeating it can cause a miss, but can't restore a value.</summary>
/// <param name="Name">The key or tag.</param>
/// <param name="Replay">Sends the invalidation.</param>
/// <param name="IsTag">Whether the name is an output cache tag. Its keys are unknown, so it might apply to any entry.</param>
internal readonly record struct Invalidation(string Name, Func<Task> Replay, bool IsTag = false);
