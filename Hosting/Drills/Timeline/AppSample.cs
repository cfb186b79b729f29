namespace RedisTopologies.Hosting.Drills.Timeline;

/// <summary>Counts one signal of one process in a sample.</summary>
/// <param name="Signal">The index of the signal in <see cref="AppTimeline.Signals"/>.</param>
/// <param name="Process">A number that identifies the process or the container.</param>
/// <param name="Count">The number of successful commands or of messages. A deletion counts once for each key.</param>
/// <param name="Waiting">The number of current subscriptions, or of connections on which the command is waiting for data.</param>
internal readonly record struct SignalCount(int Signal, int Process, int Count, int Waiting);

/// <summary>Counts the replies with one error code.</summary>
/// <param name="Code">The code, such as <c>READONLY</c>.</param>
/// <param name="Command">A description of the last command that was rejected.</param>
/// <param name="Count">The number of replies.</param>
internal sealed record ErrorCount(string Code, string Command, int Count)
{
    /// <summary>The code for a missing search index, which has no error code of its own.</summary>
    public const string MissingIndex = "'no such index'";
}

/// <summary>Specifies what a <see cref="QueueLevel"/> measures.</summary>
internal enum QueueMeasure
{
    /// <summary>The number of jobs that no consumer has taken yet.</summary>
    Backlog,

    /// <summary>The number of jobs in the list to which a consumer moves them while it processes them.</summary>
    InProgress,

    /// <summary>The number of unacknowledged stream entries that were delivered since the app started.</summary>
    Pending,

    /// <summary>The number of seconds for which the oldest of those entries has been idle.</summary>
    PendingAge,
}

/// <summary>Holds one measurement of the queues that an app consumes and that match a key pattern.</summary>
internal sealed record QueueLevel(string Queue, QueueMeasure Measure, long Value);

/// <summary>Counts an app's connections to Redis.</summary>
/// <param name="Open">The number of working connections.</param>
/// <param name="Opened">The number of connections that were opened since the previous sample.</param>
/// <param name="Silent">The number of unresponsive connections that the app still holds.</param>
/// <param name="SilentSubscribers">The number of those that have a subscription.</param>
/// <param name="OnReplica">The number of open connections to a primary that has been demoted.</param>
/// <param name="ReplicaPublishes">The number of messages that were published to a demoted primary since the previous sample.</param>
internal readonly record struct ConnectionCounts(
    int Open, int Opened = 0, int Silent = 0, int SilentSubscribers = 0, int OnReplica = 0, int ReplicaPublishes = 0);

/// <summary>Holds what one app has done since its previous sample, and its current state.</summary>
/// <param name="Time">The seconds since the drill started.</param>
internal sealed record AppSample(double Time)
{
    /// <summary>The seconds between two samples, which is the resolution of a timeline.</summary>
    public const double Interval = 0.5;

    public IReadOnlyList<SignalCount> Counts { get; init; } = [];

    public IReadOnlyList<ErrorCount> Errors { get; init; } = [];

    public IReadOnlyList<QueueLevel> Queues { get; init; } = [];

    /// <summary>Gets the exception types and error codes that appeared in the app's log.</summary>
    public IReadOnlyList<string> LoggedErrors { get; init; } = [];

    public ConnectionCounts Connections { get; init; }

    /// <summary>Gets a value indicating whether a replica of the app isn't running.</summary>
    public bool IsDown { get; init; }

    public bool IsUnhealthy { get; init; }
}
