using RedisLib.Administration;
using RedisTopologies.Hosting.Experiments;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

internal enum ExperimentState
{
    Running,
    Canceling,
    Canceled,
    Completed,
}

internal enum RunState
{
    Waiting,
    Running,
    Completed,
    Canceled,
    Failed,
}

/// <summary>Describes a running or finished experiment as the live page draws it.</summary>
/// <param name="Plan">The user's choices.</param>
/// <param name="State">The state of the experiment as a whole.</param>
/// <param name="Fault">A description of the fault, such as <c>partition the primary</c>.</param>
/// <param name="Headline">The overall verdict, or null until the run without a remedy has ended on every topology.</param>
/// <param name="Topologies">One row for each topology.</param>
internal sealed record ExperimentView(
    ExperimentPlan Plan, ExperimentState State, string Fault, Headline? Headline, IReadOnlyList<ExperimentRow> Topologies);

/// <summary>Represents the verdict on an experiment or on one of its runs.</summary>
internal sealed record Headline(Severity Severity, string Text);

/// <summary>Names a topology that an experiment skips, and gives the reason in one or more sentences.</summary>
internal sealed record SkippedTopology(string Name, string Reason);

/// <summary>Names a topology whose existing data an experiment can erase, and gives the reason.</summary>
internal sealed record DataRisk(string Name, string Reason);

/// <summary>Describes the part of an experiment that concerns one topology.</summary>
/// <param name="Name">The name of the topology.</param>
/// <param name="Runs">The run without a remedy, followed by the others. The list is empty if the topology was skipped.</param>
/// <param name="Explanation">The verdict or the reason that the topology was skipped, or null if there is no result yet.</param>
internal sealed record ExperimentRow(string Name, IReadOnlyList<RunView> Runs, string? Explanation);

/// <summary>Describes one run on one topology.</summary>
internal sealed record RunView(Remedy Remedy) : TimelineView
{
    public RunState State { get; init; }

    public string? Error { get; init; }

    public bool IsPending => State is RunState.Waiting or RunState.Running;

    /// <summary>Gets the role that the target had after the run, or null if it wasn't observed.</summary>
    public NodeRole? TargetRole { get; init; }

    /// <summary>Gets the settings that the target had when the run started, or null if the run hasn't completed.</summary>
    public ServerSettings? Settings { get; init; }

    /// <summary>Gets the reasons for which <see cref="WriteReport.AssertNoneLostOrDuplicated"/> would fail a completed run.</summary>
    public IReadOnlyList<string> Violations { get; init; } = [];

    /// <summary>Gets the verdict on the run, or null if the run hasn't completed.</summary>
    public Headline? Badge => Verdict.GetBadge(this);

    /// <summary>Gets a value indicating whether data that existed before the run is gone.</summary>
    public bool LostExistingData { get; init; }

    /// <summary>Gets the number of writes that were stored although the client couldn't tell whether they ran.</summary>
    public int UnknownButStored { get; init; }

    /// <summary>Gets a value indicating whether no write succeeded after the fault ended.</summary>
    public bool NeverResumed { get; init; }

    /// <summary>Gets the number of writes that the client saw succeed, whether or not they survived.</summary>
    public int Acknowledged { get; init; }

    public double Downtime { get; init; }

    public static RunView Create(Remedy remedy, WriteReport report) => Fill(new RunView(remedy), report) with
    {
        State = report.IsComplete ? RunState.Completed : RunState.Running,
        Violations = report.IsComplete ? report.DescribeViolations() : [],
        LostExistingData = report.ExistingLost.Count > 0,
        UnknownButStored = report.Writes.Count(write => write is { Outcome: WriteOutcome.Unknown, Copies: > 0 }),
        NeverResumed = report is { IsComplete: true, HasResumed: false },
        Acknowledged = report.Writes.Count(write => write.IsAcknowledged),
        Downtime = report.Downtime.TotalSeconds,
    };

    public int Count(WriteOutcome outcome) => Writes.GetValueOrDefault(outcome)?.Length ?? 0;
}
