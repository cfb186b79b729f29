namespace RedisLib.Routing;

/// <summary>The intervals between two looks at a topology, and the time that a look may take.</summary>
internal static class RefreshIntervals
{
    /// <summary>
    /// The interval in a healthy topology: an unannounced change is noticed within a second, at the cost of a few tiny commands.
    /// </summary>
    public static readonly TimeSpan Settled = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The interval while there is no master or roles move: well below the time that a failover takes, so that it adds next to nothing to
    /// it.
    /// </summary>
    public static readonly TimeSpan Unsettled = TimeSpan.FromMilliseconds(50);

    /// <summary>The time for which roles count as unsettled after a switch: a second one often follows within a second or two.</summary>
    public static readonly TimeSpan AfterSwitch = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The longest time for a role query, more than a satellite link needs. Even with a longer command time-out, a stopped node must not
    /// delay the refresh of the others.
    /// </summary>
    private static readonly TimeSpan LongestAnswer = TimeSpan.FromSeconds(1);

    /// <summary>The time that a node has to report its role.</summary>
    public static TimeSpan AnswerTimeout(RedisOptions options) =>
        Shorter(LongestAnswer, Shorter(options.CommandTimeout, options.OperationTimeout));

    public static TimeSpan Shorter(TimeSpan first, TimeSpan second) => first < second ? first : second;
}
