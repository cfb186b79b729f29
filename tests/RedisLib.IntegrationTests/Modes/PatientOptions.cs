namespace RedisLib.IntegrationTests.Modes;

/// <summary>
/// Provides timeout presets for tests. The long timeouts let calls succeed on a busy machine. Tests of timeout behavior set their own
/// values.
/// </summary>
internal static class PatientOptions
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public static RedisOptions Patiently(this RedisOptions options) => options with { CommandTimeout = Patience, OperationTimeout = Patience };

    /// <summary>
    /// Sets a short operation timeout for calls that are expected to fail. The default timeout is long enough to wait for a failover.
    /// </summary>
    public static RedisOptions Briefly(this RedisOptions options) => options with { OperationTimeout = TimeSpan.FromSeconds(1) };
}
