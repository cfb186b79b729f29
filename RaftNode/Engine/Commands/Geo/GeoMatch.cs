using RaftNode.Store.Packed;
using RaftNode.Store.Values;

namespace RaftNode.Commands.Geo;

/// <summary>A member that was found.</summary>
/// <param name="Member">The member's name.</param>
/// <param name="Score">The member's score, which encodes its position.</param>
/// <param name="Point">The member's position.</param>
/// <param name="Distance">The distance from the center, in metres.</param>
internal readonly record struct GeoMatch(byte[] Member, double Score, GeoPoint Point, double Distance)
{
    /// <summary>A shape is covered by the cell of its center and the eight around it.</summary>
    private const int MaxCells = 9;

    /// <summary>Finds the members in a shape, in the order that is asked for.</summary>
    public static ReadOnlySpan<GeoMatch> Find(ZsetValue zset, GeoSearchOptions options)
    {
        Span<GeoCell> cells = stackalloc GeoCell[MaxCells];
        var found = new List<GeoMatch>();
        var most = options.TakesAny ? options.Limit : long.MaxValue;
        foreach (var cell in cells[..options.Shape.Cover(cells)])
        {
            AddAll(found, zset, cell, options.Shape, most);
        }

        var matches = found.ToArray();
        if ((options.IsAscending ?? (options.Limit > 0 && !options.TakesAny ? true : null)) is { } isAscending)
        {
            Sort(matches, isAscending);
        }

        return options.Limit > 0 && options.Limit < matches.Length ? matches.AsSpan(0, (int)options.Limit) : matches;
    }

    private static void AddAll(List<GeoMatch> found, ZsetValue zset, GeoCell cell, in GeoShape shape, long most)
    {
        var range = RankRange.Between(zset.CountBelow(cell.FirstScore, orEqual: false), zset.CountBelow(cell.EndScore, orEqual: false));
        if (range.Count == 0)
        {
            return;
        }

        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        for (var cursor = zset.Walk(range); !cursor.IsEnd && found.Count < most; cursor.MoveNext())
        {
            var point = GeoCell.Of(cursor.Score).Center();
            if (shape.Contains(point, out var distance))
            {
                found.Add(new GeoMatch(cursor.Member(scratch).ToArray(), cursor.Score, point, distance));
            }
        }
    }

    /// <summary>Sorts by distance; those at the same one stay in their order.</summary>
    private static void Sort(GeoMatch[] matches, bool isAscending)
    {
        var order = new (double Distance, int Index)[matches.Length];
        for (var i = 0; i < order.Length; i++)
        {
            order[i] = (isAscending ? matches[i].Distance : -matches[i].Distance, i);
        }

        Array.Sort(order, matches);
    }
}
