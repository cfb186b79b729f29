namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Lists the checks. Each is a pure function that returns one result for each subject that it examines.</summary>
internal static class CheckList
{
    /// <summary>
    /// Gets the checks that determine whether an app has recovered. If related checks fail, the first one in this list determines the
    /// cause.
    /// </summary>
    public static IReadOnlyList<Func<Trial, IEnumerable<CheckResult>>> Recovery { get; } =
    [
        ExitCheck.Run,
        ErrorCheck.Run,
        ReplicaCheck.Run,
        SilenceCheck.Run,
        DestinationCheck.Run,
        SubscriptionCheck.Run,
        RequestCheck.Run,
        StoppedWorkCheck.Run,
        HealthCheck.Run,
        WorkerCheck.Run,
        RateCheck.Run,
        BacklogCheck.Run,
        LatencyCheck.Run,
        ConnectionCheck.Run,
        AbandonedJobCheck.Run,
        InvalidationCheck.Run,
        LostKeyCheck.Run,
        EmptiedQueues.Run,
    ];

    /// <summary>
    /// Gets the checks that evaluate the impact on users. They run after a trial, because the impact is measured until the app has
    /// recovered.
    /// </summary>
    public static IReadOnlyList<Func<Trial, DrillImpact, DrillOptions, IEnumerable<CheckResult>>> Impact { get; } =
    [
        BudgetCheck.Run,
        (trial, _, _) => StaleReadCheck.Run(trial),
        (trial, _, _) => SessionCheck.Run(trial),
        (trial, _, _) => RateLimitCheck.Run(trial),
    ];
}
