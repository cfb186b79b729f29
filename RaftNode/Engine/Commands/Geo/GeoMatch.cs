using RaftNode.Store.Packed;
using RaftNode.Store.Values;

namespace RaftNode.Commands.Geo;

/// <summary>A member found by a geospatial search.</summary>
/// <param name="Member">The member's name.</param>
/// <param name="Score">The member's score, which encodes its position.</param>
/// <param name="Point">The member's position.</param>
/// <param name="Distance">The distance from the center of the search area, in meters.</param>
internal readonly record struct GeoMatch(byte[] Member, double Score, GeoPoint Point, double Distance)
{
    /// <summary>The maximum number of cells to search: the center cell and its eight neighbors.</summary>
    private const int MaxCells = 9;

    /// <summary>Finds the members inside the search area and returns them in the requested order.</summary>
    public static ReadOnlySpan<GeoMatch> Find(ZsetValue zset, GeoSearchOptions options)
    {
        Span<GeoCell> cells = stackalloc GeoCell[MaxCells];
        var found = new List<GeoMatch>();
        var limit = options.IsAny ? options.Limit : long.MaxValue;
        foreach (var cell in cells[..options.Shape.Cover(cells)])
        {
            AddAll(found, zset, cell, options.Shape, limit);
        }

        var matches = found.ToArray();
        if ((options.IsAscending ?? (options.Limit > 0 && !options.IsAny ? true : null)) is { } isAscending)
        {
            Sort(matches, isAscending);
        }

        return options.Limit > 0 && options.Limit < matches.Length ? matches.AsSpan(0, (int)options.Limit) : matches;
    }

    private static void AddAll(List<GeoMatch> found, ZsetValue zset, GeoCell cell, in GeoShape shape, long limit)
    {
        var range = RankRange.Between(zset.CountBelow(cell.FirstScore, orEqual: false), zset.CountBelow(cell.EndScore, orEqual: false));
        if (range.Count == 0)
        {
            return;
        }

        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        for (var cursor = zset.CreateCursor(range); !cursor.IsEnd && found.Count < limit; cursor.MoveNext())
        {
            var point = GeoCell.Of(cursor.Score).Center();
            if (shape.Contains(point, out var distance))
            {
                found.Add(new GeoMatch(cursor.Member(scratch).ToArray(), cursor.Score, point, distance));
            }
        }
    }

    /// <summary>Sorts the matches by distance. The sort is stable.</summary>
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
