namespace RedisLib.IntegrationTests.Caching;

/// <summary>The clock of a machine that is ahead, or with a negative difference behind.</summary>
internal sealed class LaterClock(TimeSpan difference) : TimeProvider
{
    public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + difference;
}
