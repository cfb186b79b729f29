namespace RedisTopologies;

/// <summary>Specifies what happened to a write.</summary>
public enum WriteOutcome
{
    /// <summary>The write was acknowledged and is present once.</summary>
    Stored,

    /// <summary>The write was acknowledged but not read back individually, as in a counter check.</summary>
    Acknowledged,

    /// <summary>The write was definitely refused and is absent.</summary>
    Rejected,

    /// <summary>
    /// The write timed out or failed in a way that doesn't show whether it was applied. <see cref="CheckedWrite.Copies"/> shows whether it
    /// is present.
    /// </summary>
    Unknown,

    /// <summary>The write was acknowledged but is absent.</summary>
    Lost,

    /// <summary>The write is present more than once.</summary>
    Duplicated,

    /// <summary>The write was reported as refused but is present.</summary>
    Unexpected,
}

/// <summary>Describes one write of a check. Times are measured from the start of the check.</summary>
public sealed record CheckedWrite
{
    internal CheckedWrite(int id, TimeSpan start) => (Id, Start) = (id, start);

    /// <summary>Gets the ID that was passed to the write delegate.</summary>
    public int Id { get; }

    /// <summary>Gets the time at which the write started.</summary>
    public TimeSpan Start { get; }

    /// <summary>Gets the time at which the write succeeded or failed, or <see langword="null"/> if it didn't finish.</summary>
    public TimeSpan? End { get; internal init; }

    /// <summary>Gets what happened to the write.</summary>
    public WriteOutcome Outcome { get; internal init; } = WriteOutcome.Unknown;

    /// <summary>Gets the number of times that the ID was read back.</summary>
    public int Copies { get; internal init; }

    /// <summary>Gets the message of the exception that the write threw, or <see langword="null"/> if it threw none.</summary>
    public string? Error { get; internal init; }

    internal bool IsAcknowledged => End is not null && Error is null;

    /// <summary>Gets a value indicating whether the caller received an error. An unfinished write hasn't failed.</summary>
    internal bool HasFailed => Error is not null;

    /// <summary>Gets the time at which a timeline shows the write. Using the acknowledgment makes downtime appear as a gap.</summary>
    internal TimeSpan TimelinePosition => IsAcknowledged ? End!.Value : Start;
}

/// <summary>Describes an event during a check, such as the start of the fault or a role change.</summary>
/// <param name="Time">The time since the start of the check.</param>
/// <param name="Description">A description of the event.</param>
public sealed record TimelineEvent(TimeSpan Time, string Description);
