namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Lists the checks. Each is a pure function that returns one result for each subject that it examines.</summary>
internal static class CheckList
{
    /// <summary>Gets the checks in the order of their evidence. The first of several related failures determines the cause.</summary>
    public static IReadOnlyList<Func<Trial, IEnumerable<CheckResult>>> All { get; } =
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
        SessionCheck.Run,
    ];
}
