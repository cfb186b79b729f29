namespace RedisLib.IntegrationTests.Modes;

/// <summary>Times for calls that are to end well however busy the machine is. A test of a deadline names its own.</summary>
internal static class PatientOptions
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public static RedisOptions Patiently(this RedisOptions options) => options with { CommandTimeout = Patience, OperationTimeout = Patience };

    /// <summary>For calls that are to fail: the default deadline waits for a failover.</summary>
    public static RedisOptions Briefly(this RedisOptions options) => options with { OperationTimeout = TimeSpan.FromSeconds(1) };
}
