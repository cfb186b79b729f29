namespace RedisLib.Routing;

/// <summary>Specifies the type of a call, which determines which nodes can serve it and whether it can be retried.</summary>
internal enum Access
{
    /// <summary>A read that is routed according to <see cref="RedisOptions.ReadFrom"/>. It is safe to retry.</summary>
    Read,

    /// <summary>A read that is distributed evenly across the master and its replicas. It is safe to retry.</summary>
    ReadAnywhere,

    /// <summary>
    /// A read that goes to the master. While the master is unavailable, it goes to a replica if <see cref="RedisOptions.ReadFrom"/> allows
    /// that. It is safe to retry.
    /// </summary>
    ReadLatest,

    /// <summary>A write that goes to the master and isn't retried if it may already have been applied.</summary>
    Write,

    /// <summary>
    /// A write that goes to the master and is safe to retry, because the server deduplicates it or the caller declared it idempotent.
    /// </summary>
    RepeatableWrite,
}
