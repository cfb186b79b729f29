namespace RedisTopologies.Hosting.Experiments;

/// <summary>Holds the data that <c>timeline.js</c> draws. Times are in seconds since the start of the fault.</summary>
internal record TimelineView
{
    /// <summary>The number of decimal places of a time. A hundredth of a second is less than the width of a mark.</summary>
    private const int TimeDigits = 2;

    /// <summary>Gets the name of the node that the fault targets, or null if the fault hasn't started.</summary>
    public string? Target { get; init; }

    /// <summary>Gets the times of the writes, by outcome.</summary>
    public IReadOnlyDictionary<WriteOutcome, double[]> Writes { get; init; } = new Dictionary<WriteOutcome, double[]>();

    public double? FaultEnd { get; init; }

    public double End { get; init; }

    /// <summary>Gets the role changes and the operator's steps.</summary>
    public IReadOnlyList<RunEvent> Events { get; init; } = [];

    /// <summary>Returns a copy of a view that has the timeline of a report.</summary>
    public static T Fill<T>(T view, WriteReport report)
        where T : TimelineView
    {
        double ToSeconds(TimeSpan time) => Math.Round(report.ToSeconds(time), TimeDigits);

        return view with
        {
            Target = report.Target,
            Writes = report.Writes
                .GroupBy(write => write.Outcome, write => ToSeconds(write.TimelinePosition))
                .ToDictionary(outcome => outcome.Key, outcome => outcome.ToArray()),
            FaultEnd = report.FaultEnd is { } end ? ToSeconds(end) : null,
            End = ToSeconds(report.Elapsed),

            // The fault is drawn as a band, so its start and end need no labels.
            Events = [.. report.Steps.Select(step => new RunEvent(ToSeconds(step.Time), step.Description))],
        };
    }
}

internal sealed record RunEvent(double Time, string Description);
