using RedisTopologies.Hosting.Drills.Causes;

namespace RedisTopologies.Hosting.Drills.Timeline;

/// <summary>Records an exit that the drill didn't request.</summary>
/// <param name="Time">The time at which the drill noticed it.</param>
/// <param name="Code">The exit code, or null if it's unknown.</param>
/// <param name="Replica">The index of the replica.</param>
internal sealed record AppExit(double Time, int? Code, int Replica = 0)
{
    /// <summary>The number of times that an app is restarted after a fault has ended. An app that exits again stays down.</summary>
    public const int MaxRestarts = 3;
}

/// <summary>Holds everything that a drill has recorded about one app. All lists of events are in chronological order.</summary>
internal sealed record AppTimeline(string Name)
{
    /// <summary>Gets a value indicating whether the app references Redis. If not, it only receives the drill's requests.</summary>
    public bool UsesRedis { get; init; }

    /// <summary>Gets the names of the other apps that this app calls.</summary>
    public IReadOnlyList<string> Dependencies { get; init; } = [];

    public AppProfile Profile { get; set; } = new(AppLanguage.Unknown, []);

    public List<Signal> Signals { get; init; } = [];

    public List<AppSample> Samples { get; init; } = [];

    /// <summary>Gets the results of each request, keyed by a label such as <c>GET /products</c>.</summary>
    public Dictionary<string, List<RequestResult>> Requests { get; init; } = [];

    public List<RequestResult> HealthChecks { get; init; } = [];

    public List<DrillRequestCost> Costs { get; init; } = [];

    /// <summary>Gets or sets the Redis commands that the requests to this app cause without a fault.</summary>
    public IReadOnlyList<RequestCommand> Commands { get; set; } = [];

    public IReadOnlyList<KeyUse> Keys { get; set; } = [];

    /// <summary>
    /// Gets or sets the estimated time at which the app could first have answered its discovered requests, or null if it has none.
    /// </summary>
    public double? ReadyTime { get; set; }

    /// <summary>Gets or sets a value indicating whether discovery got a server error from the app, and no successful response.</summary>
    public bool HasOnlyErrors { get; set; }

    /// <summary>Gets the times at which the drill started the app or one of its replicas.</summary>
    public List<double> Starts { get; init; } = [];

    public List<AppExit> Exits { get; init; } = [];

    /// <summary>Returns the seconds for which the app had been running at a point in time.</summary>
    public double GetAge(double time) => time - Starts.LastOrDefault(start => start < time);

    /// <summary>Returns the highest number of times that one replica exited in a period.</summary>
    public int CountExits(double start, double end) =>
        GetPeriod(start, end).Exits.CountBy(exit => exit.Replica).Select(replica => replica.Value).Append(0).Max();

    public Period GetPeriod(double start, double end) => new(this, start, end);
}
