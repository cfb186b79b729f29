using System.Globalization;
using RedisTopologies.Hosting.Experiments;

namespace RedisTopologies;

/// <summary>Describes what happened to each write during a fault. Times are measured from the start of the check.</summary>
public sealed record WriteReport
{
    internal WriteReport(string topology, string fault) => (Topology, Fault) = (topology, fault);

    /// <summary>Gets the name of the topology.</summary>
    public string Topology { get; }

    /// <summary>Gets a description of the fault and its target, such as <c>partition cache-1</c>.</summary>
    public string Fault { get; }

    /// <summary>Gets all writes in ascending order of their IDs.</summary>
    public IReadOnlyList<CheckedWrite> Writes { get; internal init; } = [];

    /// <summary>Gets the start and end of the fault, the role changes, and the operator's steps, in chronological order.</summary>
    public IReadOnlyList<TimelineEvent> Events =>
        [.. CreateEvent(FaultStart, $"Fault: {Fault}").Concat(CreateEvent(FaultEnd, "Fault ends")).Concat(Steps).OrderBy(one => one.Time)];

    /// <summary>Gets the IDs of the writes that were acknowledged and are present once.</summary>
    public IReadOnlyList<int> Stored => GetIds(WriteOutcome.Stored);

    /// <summary>Gets the IDs of the writes that were definitely refused and are absent.</summary>
    public IReadOnlyList<int> Rejected => GetIds(WriteOutcome.Rejected);

    /// <summary>Gets the IDs of the writes that timed out or failed without showing whether they were applied.</summary>
    public IReadOnlyList<int> Unknown => GetIds(WriteOutcome.Unknown);

    /// <summary>Gets the IDs that are absent although their writes were acknowledged, or although they existed before the check.</summary>
    public IReadOnlyList<int> Lost => [.. ExistingLost, .. GetIds(WriteOutcome.Lost)];

    /// <summary>Gets the IDs that are present more than once, except for repetitions that existed before the check.</summary>
    public IReadOnlyList<int> Duplicated => [.. ExistingDuplicated, .. GetIds(WriteOutcome.Duplicated)];

    /// <summary>Gets the IDs that are present although their writes were refused, or although they were never written.</summary>
    public IReadOnlyList<int> Unexpected => [.. GetIds(WriteOutcome.Unexpected).Concat(NeverWritten).Order()];

    /// <summary>Gets the IDs that are present although their writes returned an error.</summary>
    public IReadOnlyList<int> FailedButApplied => [.. Writes.Where(write => write.HasFailed && write.Copies > 0).Select(write => write.Id)];

    /// <summary>Gets the reasons to doubt the result, if any. <see cref="ToString"/> and the messages of assertions include them.</summary>
    public IReadOnlyList<string> Warnings { get; internal init; } = [];

    /// <summary>Gets the longest gap between acknowledged writes from the start of the fault until the check stopped writing.</summary>
    public TimeSpan Downtime =>
        (InjectionStart ?? FaultStart) is { } start ? WriteLedger.GetDowntime(Writes, start, Elapsed) : TimeSpan.Zero;

    /// <summary>Gets the time from the first lost write to the last, or zero if none was lost.</summary>
    public TimeSpan LossWindow => WriteLedger.GetLossWindow(Writes);

    /// <summary>Gets the name of the targeted node, or null if the fault hasn't started.</summary>
    internal string? Target { get; init; }

    /// <summary>Gets the time at which the injection began. The fault can't have affected any earlier write.</summary>
    internal TimeSpan? InjectionStart { get; init; }

    /// <summary>Gets the time from which the fault was in effect.</summary>
    internal TimeSpan? FaultStart { get; init; }

    internal TimeSpan? FaultEnd { get; init; }

    /// <summary>Gets the time at which writing stopped, or the current time in a snapshot of a check that is still writing.</summary>
    internal TimeSpan Elapsed { get; init; }

    /// <summary>Gets a value indicating whether the writes have been compared with the IDs that were read back.</summary>
    internal bool IsComplete { get; init; }

    internal IReadOnlyList<int> NeverWritten { get; init; } = [];

    /// <summary>Gets the IDs that existed before the check and have fewer copies after it.</summary>
    internal IReadOnlyList<int> ExistingLost { get; init; } = [];

    /// <summary>Gets the IDs that existed before the check and have more copies after it.</summary>
    internal IReadOnlyList<int> ExistingDuplicated { get; init; } = [];

    /// <summary>Gets the events other than the start and the end of the fault.</summary>
    internal IReadOnlyList<TimelineEvent> Steps { get; init; } = [];

    /// <summary>Gets a value indicating whether a write that started after the end of the fault was acknowledged.</summary>
    internal bool HasResumed => Writes.Any(write => write.IsAcknowledged && write.Start >= FaultEnd);

    internal string LastError => Writes.LastOrDefault(write => write.Error is not null)?.Error ?? "none, the writes didn't finish";

    internal string? TimelineDirectory { get; init; }

    /// <summary>
    /// Verifies that no ID was lost or duplicated, that no unexpected ID is present, and that a write succeeded after the fault.
    /// </summary>
    /// <exception cref="FaultCheckException">
    /// The verification failed. The message lists the IDs and contains the path of an HTML file with the timeline.
    /// </exception>
    public void AssertNoneLostOrDuplicated()
    {
        if (DescribeViolations() is { Count: > 0 } violations)
        {
            throw TimelineFile.CreateFailure(this, violations);
        }
    }

    /// <summary>
    /// Verifies that no write that returned an error was applied. Use it for an app that promises to undo failed writes. Most apps can't,
    /// because Redis may have run a command whose reply was lost.
    /// </summary>
    /// <inheritdoc cref="AssertNoneLostOrDuplicated" path="/exception"/>
    public void AssertNoFailedWritesApplied()
    {
        if (FailedButApplied is { Count: > 0 } ids)
        {
            throw TimelineFile.CreateFailure(this, [DescribeIds("Failed but applied", ids)]);
        }
    }

    /// <summary>Saves the timeline as a self-contained HTML file, replacing any existing file.</summary>
    /// <param name="path">The path of the file. Its directory is created if necessary.</param>
    public void SaveTimeline(string path) => TimelineFile.Save(path, this, DescribeViolations());

    /// <summary>Returns the number of writes with each outcome, the downtime, the loss window, and any warnings.</summary>
    public override string ToString()
    {
        var counts = Writes.CountBy(write => write.Outcome).OrderBy(count => count.Key)
            .Select(count => string.Create(CultureInfo.InvariantCulture, $"{count.Value} {TimelineChart.GetName(count.Key)}"));
        return $"{Topology}, {Fault}: {string.Join(", ", counts.DefaultIfEmpty("no writes"))}; "
            + (FailedButApplied.Count is > 0 and var applied
                ? string.Create(CultureInfo.InvariantCulture, $"{applied} failed but applied; ")
                : null)
            + DescribeTimes()
            + string.Concat(Warnings.Select(warning => $"\nWarning: {warning}"));
    }

    internal string DescribeTimes() => string.Create(CultureInfo.InvariantCulture, $"downtime {Downtime.TotalSeconds:0.0#} s")
        + (HasResumed ? null : " (writes didn't resume)")
        + (LossWindow.TotalSeconds is > 0 and var window
            ? string.Create(CultureInfo.InvariantCulture, $", loss window {window:0.0#} s")
            : null);

    /// <summary>Returns a finding if writes didn't resume, because a client that stops writing trivially loses nothing.</summary>
    internal string[] DescribeOutage() => HasResumed
        ? []
        : [$"No write succeeded after the fault ended, although {Topology} recovered. Last error: {LastError}"];

    /// <summary>Converts a time to seconds since the start of the fault. During the warm-up, the present is the origin.</summary>
    internal double ToSeconds(TimeSpan time) => (time - (FaultStart ?? Elapsed)).TotalSeconds;

    /// <summary>Returns the findings that fail <see cref="AssertNoneLostOrDuplicated"/>.</summary>
    internal List<string> DescribeViolations() => [.. DescribeWrongData(), .. DescribeOutage()];

    /// <summary>Returns a finding for each kind of lost, duplicated or unexpected ID.</summary>
    internal string[] DescribeWrongData()
    {
        (string Name, IReadOnlyList<int> Ids)[] kinds =
        [
            ("Acknowledged but lost", GetIds(WriteOutcome.Lost)),
            ("Present before the check but lost", ExistingLost),
            ("Duplicated", Duplicated),
            ("Rejected but present", GetIds(WriteOutcome.Unexpected)),
            ("Present but never written", NeverWritten),
        ];
        return [.. kinds.Where(kind => kind.Ids.Count > 0).Select(kind => DescribeIds(kind.Name, kind.Ids))];
    }

    private static string DescribeIds(string name, IReadOnlyList<int> ids) =>
        string.Create(CultureInfo.InvariantCulture, $"{name} ({ids.Count}): {WriteLedger.FormatRanges(ids)}");

    private static TimelineEvent[] CreateEvent(TimeSpan? time, string description) => time is { } at ? [new(at, description)] : [];

    private int[] GetIds(WriteOutcome outcome) => [.. Writes.Where(write => write.Outcome == outcome).Select(write => write.Id)];
}
