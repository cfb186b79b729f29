using System.Globalization;
using RedisTopologies.Hosting.Experiments;

namespace RedisTopologies;

/// <summary>Compares a counter with the increments that were sent during a fault.</summary>
/// <remarks>A lost increment and a duplicated one cancel each other out. To detect both, check writes that have IDs.</remarks>
public sealed class CounterReport
{
    private readonly WriteReport _increments;

    internal CounterReport(WriteReport increments, long initial, long actual)
    {
        _increments = increments;
        Minimum = initial + increments.Writes.Count(write => write.IsAcknowledged);
        Maximum = Minimum + increments.Unknown.Count;
        Actual = actual;

        // An unfinished increment may be in the counter without having failed.
        var unexplained = actual - Minimum - increments.Writes.Count(write => write.End is null);
        FailedButApplied = Math.Clamp(unexplained, 0, increments.Writes.Count(write => write.HasFailed));
    }

    /// <summary>Gets the lowest correct value: the initial value plus the acknowledged increments.</summary>
    public long Minimum { get; }

    /// <summary>Gets the highest correct value: <see cref="Minimum"/> plus the increments whose outcome is unknown.</summary>
    public long Maximum { get; }

    /// <summary>Gets the value that was read back.</summary>
    public long Actual { get; }

    /// <summary>Gets the number of increments that returned an error but were counted.</summary>
    /// <remarks>The number is inferred from the counter. Lost increments lower it, and duplicated ones can raise it.</remarks>
    public long FailedButApplied { get; }

    /// <inheritdoc cref="WriteReport.Warnings"/>
    public IReadOnlyList<string> Warnings => _increments.Warnings;

    /// <inheritdoc cref="WriteReport.Downtime"/>
    public TimeSpan Downtime => _increments.Downtime;

    internal string[] Violations => (Actual - Math.Clamp(Actual, Minimum, Maximum)) switch
    {
        < 0 and var error => [Comparison, string.Create(CultureInfo.InvariantCulture, $"Increments lost: at least {-error}")],
        > 0 and var error => [Comparison, string.Create(CultureInfo.InvariantCulture, $"Increments duplicated: at least {error}")],
        _ => [],
    };

    private string[] AppliedFailures => FailedButApplied > 0
        ? [string.Create(CultureInfo.InvariantCulture, $"Increments that failed but were applied: {FailedButApplied}.")]
        : [];

    private string Comparison => Minimum == Maximum
        ? string.Create(CultureInfo.InvariantCulture, $"The counter is {Actual}, expected {Minimum}.")
        : string.Create(CultureInfo.InvariantCulture, $"The counter is {Actual}, expected {Minimum} to {Maximum}.");

    private string[] Findings => [.. Violations, .. _increments.DescribeOutage()];

    /// <summary>
    /// Verifies that the counter is between <see cref="Minimum"/> and <see cref="Maximum"/>, and that an increment succeeded after the
    /// fault.
    /// </summary>
    /// <exception cref="FaultCheckException">
    /// The verification failed. The message contains the path of an HTML file with the timeline.
    /// </exception>
    public void AssertNoneLostOrDuplicated()
    {
        if (Findings is { Length: > 0 } findings)
        {
            throw TimelineFile.CreateFailure(_increments, findings);
        }
    }

    /// <inheritdoc cref="WriteReport.AssertNoFailedWritesApplied" path="/summary"/>
    /// <inheritdoc cref="AssertNoneLostOrDuplicated" path="/exception"/>
    public void AssertNoFailedWritesApplied()
    {
        if (FailedButApplied > 0)
        {
            throw TimelineFile.CreateFailure(_increments, [.. AppliedFailures, Comparison]);
        }
    }

    /// <inheritdoc cref="WriteReport.SaveTimeline"/>
    public void SaveTimeline(string path) => TimelineFile.Save(path, _increments, Findings);

    /// <summary>Returns the actual and expected values, the number of increments with each outcome, and the downtime.</summary>
    public override string ToString() => string.Join(' ', [Comparison, .. AppliedFailures, _increments.ToString()]);
}
