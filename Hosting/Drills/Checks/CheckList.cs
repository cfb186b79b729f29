namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Lists the checks. Each is a pure function that returns one result for each subject that it examines.</summary>
internal static class CheckList
{
    /// <summary>Gets the checks that decide whether an app has recovered. The first of related failures determines the cause.</summary>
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
    ];

    /// <summary>Gets the checks of what users saw. They run after a trial, because its impact lasts until the recovery.</summary>
    public static IReadOnlyList<Func<Trial, DrillImpact, DrillOptions, IEnumerable<CheckResult>>> Impact { get; } =
    [
        BudgetCheck.Run,
        (trial, _, _) => StaleReadCheck.Run(trial),
        (trial, _, _) => SessionCheck.Run(trial),
        (trial, _, _) => RateLimitCheck.Run(trial),
    ];
}
