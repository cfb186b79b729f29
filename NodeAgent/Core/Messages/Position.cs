namespace NodeAgent.Core.Messages;

/// <summary>Identifies a point in the history of a shard's data. A copy at a later position has newer data.</summary>
/// <param name="Epoch">The epoch of the primary that wrote the data, or 0 if the origin of the data is unknown.</param>
/// <param name="Offset">The replication offset of that primary.</param>
internal readonly record struct Position(long Epoch, long Offset) : IComparable<Position>
{
    public static bool operator <(Position left, Position right) => left.CompareTo(right) < 0;

    public static bool operator >(Position left, Position right) => left.CompareTo(right) > 0;

    public static bool operator <=(Position left, Position right) => left.CompareTo(right) <= 0;

    public static bool operator >=(Position left, Position right) => left.CompareTo(right) >= 0;

    public int CompareTo(Position other) => Epoch == other.Epoch ? Offset.CompareTo(other.Offset) : Epoch.CompareTo(other.Epoch);
}
