namespace RaftNode.Raft.Core.Log;

/// <summary>
/// Identifies a log entry by its term and index. Within a Raft group, two entries with the same position have the same contents (Log
/// Matching Property, Raft paper 5.3).
/// </summary>
/// <remarks>
/// Positions are ordered by term and then by index. Voters use this order to decide which log is more up to date (Raft paper 5.4.1).
/// </remarks>
/// <param name="Term">The term in which the entry was created, or 0 for <see cref="Origin"/>.</param>
/// <param name="Index">The one-based index of the entry.</param>
internal readonly record struct LogPosition(long Term, long Index) : IComparable<LogPosition>
{
    /// <summary>Gets the position before the first entry of a log (term 0, index 0).</summary>
    public static LogPosition Origin => default;

    /// <summary>Compares two positions by term and then by index.</summary>
    public int CompareTo(LogPosition other) => Term != other.Term ? Term.CompareTo(other.Term) : Index.CompareTo(other.Index);

    public static bool operator <(LogPosition left, LogPosition right) => left.CompareTo(right) < 0;

    public static bool operator >(LogPosition left, LogPosition right) => left.CompareTo(right) > 0;

    public static bool operator <=(LogPosition left, LogPosition right) => left.CompareTo(right) <= 0;

    public static bool operator >=(LogPosition left, LogPosition right) => left.CompareTo(right) >= 0;

    public override string ToString() => $"{Term}.{Index}";
}
