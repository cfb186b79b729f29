namespace RedisLib.Routing;

/// <summary>Defines the intervals and timeouts for topology refreshes.</summary>
internal static class RefreshIntervals
{
    /// <summary>
    /// The refresh interval for a healthy topology. It detects unannounced changes within a second at the cost of a few small commands.
    /// </summary>
    public static readonly TimeSpan Stable = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The refresh interval while there is no master or roles are changing. It is much shorter than a failover, so it adds little to the
    /// recovery time.
    /// </summary>
    public static readonly TimeSpan Unstable = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// How long the topology is considered unstable after a failover. A second failover often follows within a second or two.
    /// </summary>
    public static readonly TimeSpan AfterFailover = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The maximum timeout for a role query, which is long enough for a satellite link. The limit keeps an unresponsive node from delaying
    /// the refresh when the command timeout is long.
    /// </summary>
    private static readonly TimeSpan MaxQueryTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Returns the timeout for querying a node's role.</summary>
    public static TimeSpan GetQueryTimeout(RedisOptions options) =>
        Min(MaxQueryTimeout, Min(options.CommandTimeout, options.OperationTimeout));

    public static TimeSpan Min(TimeSpan first, TimeSpan second) => first < second ? first : second;
}
