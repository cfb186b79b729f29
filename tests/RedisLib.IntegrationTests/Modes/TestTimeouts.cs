namespace RedisLib.IntegrationTests.Modes;

/// <summary>
/// Provides timeout presets for tests. The long timeouts let calls succeed on a busy machine. Tests of timeout behavior set their own
/// values.
/// </summary>
internal static class TestTimeouts
{
    private static readonly TimeSpan LongTimeout = TimeSpan.FromSeconds(30);

    public static RedisOptions WithLongTimeouts(this RedisOptions options) =>
        options with { CommandTimeout = LongTimeout, OperationTimeout = LongTimeout };

    /// <summary>
    /// Sets a short operation timeout for calls that are expected to fail. The default timeout is long enough to wait for a failover.
    /// </summary>
    public static RedisOptions WithShortTimeout(this RedisOptions options) => options with { OperationTimeout = TimeSpan.FromSeconds(1) };
}
