namespace RedisLib.IntegrationTests.Caching;

/// <summary>A clock that is offset from the system clock. A negative offset simulates a machine whose clock is behind.</summary>
internal sealed class SkewedClock(TimeSpan offset) : TimeProvider
{
    public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + offset;
}
