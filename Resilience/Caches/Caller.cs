namespace RedisTopologies.Resilience.Caches;

/// <summary>Describes how the caller of a cache method waits.</summary>
/// <param name="IsBlocking">Whether the caller is synchronous. The tasks that it receives are then already complete.</param>
/// <param name="Token">Cancels the wait. The operation itself continues, so that its outcome is known.</param>
internal readonly record struct Caller(bool IsBlocking, CancellationToken Token)
{
    public static Caller Blocking => new(IsBlocking: true, CancellationToken.None);

    public static implicit operator Caller(CancellationToken token) => new(IsBlocking: false, token);
}
