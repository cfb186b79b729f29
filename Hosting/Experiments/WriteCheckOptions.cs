namespace RedisTopologies;

/// <summary>Specifies how a check writes, and how it interprets failed writes.</summary>
public sealed record WriteCheckOptions
{
    /// <summary>The shortest interval, which is the resolution of .NET timers.</summary>
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(1);

    /// <summary>The upper limit of every time setting. A larger value is almost certainly in the wrong unit.</summary>
    private static readonly TimeSpan MaxTime = TimeSpan.FromMinutes(10);

    /// <summary>Gets the minimum time between the starts of two writes. The default is 20 milliseconds, or 50 writes a second.</summary>
    public TimeSpan Interval { get; init => field = Validate(value, MinInterval, nameof(Interval)); } = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Gets how long the check waits for a write before it starts the next one. The default is 500 milliseconds. The write isn't canceled,
    /// and its result still counts if it arrives before the data is read back.
    /// </summary>
    public TimeSpan WriteTimeout { get; init => field = Validate(value, MinInterval, nameof(WriteTimeout)); } =
        TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Gets how long the check writes between the first acknowledged write and the fault. The default is 1 second. These writes are the
    /// control run, so a longer warm-up finds rarer races.
    /// </summary>
    public TimeSpan WarmUp { get; init => field = Validate(value, TimeSpan.Zero, nameof(WarmUp)); } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Gets how long the check waits for unfinished writes before it reads the data back. The default is 5 seconds. A write that is still
    /// unfinished then is unknown. If acknowledged writes are missing, the check also keeps reading until the data has stayed the same for
    /// this long, because the app may store them in the background.
    /// </summary>
    public TimeSpan DrainTimeout { get; init => field = Validate(value, TimeSpan.Zero, nameof(DrainTimeout)); } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets a value indicating whether to skip the control run, which reads the writes of the warm-up back before the fault is injected.
    /// Without it, the report can include writes that the app would also have lost without the fault.
    /// </summary>
    public bool SkipControl { get; init; }

    /// <summary>
    /// Gets a value indicating whether the read-back may come from somewhere other than the topology, such as the app's memory. The report
    /// then describes what the app returns, and can miss writes that Redis has lost.
    /// </summary>
    public bool AllowCachedReads { get; init; }

    /// <summary>
    /// Gets the time from the loss of the primary until the check promotes a replica, in a topology without automatic failover. The default
    /// is 2 seconds. No replica is promoted if the fault ends first.
    /// </summary>
    public TimeSpan OperatorDelay { get; init => field = Validate(value, TimeSpan.Zero, nameof(OperatorDelay)); } =
        TimeSpan.FromSeconds(2);

    /// <summary>
    /// Gets a function that determines whether an exception proves that the write wasn't applied. It returns <see langword="null"/> to use
    /// the default rules. An unsuccessful HTTP response is passed as an <see cref="HttpRequestException"/> with its status code.
    /// </summary>
    public Func<Exception, bool?>? IsRejection { get; init; }

    /// <summary>
    /// Gets the directory in which a failed assertion saves the timeline. The default is <c>TestResults</c> in the application's base
    /// directory.
    /// </summary>
    public string? TimelineDirectory { get; init; }

    /// <summary>Gets a callback that receives a snapshot of the running check several times a second, and must not block.</summary>
    internal Action<WriteReport>? Progress { get; init; }

    /// <summary>Gets the options for a client that uses the primary directly, without a queue or a cache.</summary>
    internal static WriteCheckOptions Direct => new() { SkipControl = true, AllowCachedReads = true, WaitsForMissingWrites = false };

    /// <summary>Gets a value indicating whether an acknowledged write may be stored later.</summary>
    internal bool WaitsForMissingWrites { get; private init; } = true;

    private static TimeSpan Validate(TimeSpan value, TimeSpan minimum, string name) => value >= minimum && value <= MaxTime
        ? value
        : throw new ArgumentOutOfRangeException(name, value, $"{name} must be from {minimum:c} to {MaxTime:c}.");
}
