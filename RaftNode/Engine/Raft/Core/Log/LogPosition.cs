namespace RaftNode.Raft.Core.Log;

/// <summary>
/// The position of an entry in the log: no two entries of a cluster have the same one and another content (log matching, Raft paper 5.3).
/// </summary>
/// <remarks>The order is the one by which voters judge whose log is more up to date (Raft paper 5.4.1): the term, then the index.</remarks>
/// <param name="Term">The term of the leader that made the entry; 0 for <see cref="Origin"/>.</param>
/// <param name="Index">The number of the entry, the first is 1.</param>
internal readonly record struct LogPosition(long Term, long Index) : IComparable<LogPosition>
{
    /// <summary>Before the first entry.</summary>
    public static LogPosition Origin => default;

    /// <summary>Compares the terms and, where they are equal, the indexes.</summary>
    public int CompareTo(LogPosition other) => Term != other.Term ? Term.CompareTo(other.Term) : Index.CompareTo(other.Index);

    public static bool operator <(LogPosition left, LogPosition right) => left.CompareTo(right) < 0;

    public static bool operator >(LogPosition left, LogPosition right) => left.CompareTo(right) > 0;

    public static bool operator <=(LogPosition left, LogPosition right) => left.CompareTo(right) <= 0;

    public static bool operator >=(LogPosition left, LogPosition right) => left.CompareTo(right) >= 0;

    public override string ToString() => $"{Term}.{Index}";
}
