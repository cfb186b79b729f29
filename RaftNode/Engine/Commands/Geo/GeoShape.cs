namespace RaftNode.Commands.Geo;

/// <summary>A circle or a box around a place, in which members are looked for.</summary>
/// <param name="Center">The place.</param>
/// <param name="Width">From west to east, in metres; the radius of a circle.</param>
/// <param name="Height">From south to north, in metres; the radius of a circle.</param>
/// <param name="IsBox">Whether the shape is a box.</param>
internal readonly record struct GeoShape(GeoPoint Center, double Width, double Height, bool IsBox)
{
    /// <summary>Half the way around the earth on the map, in metres.</summary>
    private const double MapRadius = 20037726.37;

    /// <summary>Beyond these latitudes, in degrees, cells are so narrow that larger ones are needed.</summary>
    private const double NarrowLatitude = 66;
    private const double NarrowestLatitude = 80;

    private double HalfWidth => IsBox ? Width / 2 : Width;

    private double HalfHeight => IsBox ? Height / 2 : Height;

    /// <summary>Whether a place is in it, and how far that is from the center, in metres.</summary>
    public bool Contains(GeoPoint point, out double distance)
    {
        distance = 0;
        if (IsBox
            && (point.LatitudeDistanceTo(Center) > HalfHeight
                || point.DistanceTo(new GeoPoint(Center.Longitude, point.Latitude)) > HalfWidth))
        {
            return false;
        }

        distance = Center.DistanceTo(point);
        return IsBox || distance <= Width;
    }

    /// <summary>
    /// The cells that cover it, in the order in which Redis looks into them: the one of the center and those of its neighbours that matter.
    /// </summary>
    /// <returns>The number of cells.</returns>
    public int Cover(Span<GeoCell> cells)
    {
        var (west, south, east, north) = Borders();
        var center = GeoCell.Of(Center, Steps());
        if (center.Steps > 1 && !Reaches(center, west, south, east, north))
        {
            center = GeoCell.Of(Center, center.Steps - 1);
        }

        // NaN, as from an infinite circle, excludes nothing.
        var borders = center.Borders();
        var areSmall = center.Steps > 1;
        var (needsWest, needsSouth) = (!areSmall || !(borders.West < west), !areSmall || !(borders.South < south));
        var (needsEast, needsNorth) = (!areSmall || !(borders.East > east), !areSmall || !(borders.North > north));
        var count = 0;
        cells[count++] = center;
        Add(cells, ref count, center.Move(0, 1), needsNorth);
        Add(cells, ref count, center.Move(0, -1), needsSouth);
        Add(cells, ref count, center.Move(1, 0), needsEast);
        Add(cells, ref count, center.Move(-1, 0), needsWest);
        Add(cells, ref count, center.Move(1, 1), needsNorth && needsEast);
        Add(cells, ref count, center.Move(-1, 1), needsNorth && needsWest);
        Add(cells, ref count, center.Move(1, -1), needsSouth && needsEast);
        Add(cells, ref count, center.Move(-1, -1), needsSouth && needsWest);
        return count;
    }

    /// <summary>Adds a neighbour, unless it is the one that was added last: on a map of few cells one is on both sides.</summary>
    private static void Add(Span<GeoCell> cells, ref int count, GeoCell cell, bool isNeeded)
    {
        if (isNeeded && (count == 1 || cells[count - 1] != cell))
        {
            cells[count++] = cell;
        }
    }

    /// <summary>Whether the neighbours of a cell go as far as the shape.</summary>
    private static bool Reaches(GeoCell center, double west, double south, double east, double north) =>
        !(center.Move(0, 1).Borders().North < north) && !(center.Move(0, -1).Borders().South > south)
        && !(center.Move(1, 0).Borders().East < east) && !(center.Move(-1, 0).Borders().West > west);

    /// <summary>Estimates the number of halvings after which nine cells still cover the shape.</summary>
    private int Steps()
    {
        var range = IsBox ? Math.Sqrt((HalfWidth * HalfWidth) + (HalfHeight * HalfHeight)) : Width;
        if (range == 0)
        {
            return GeoCell.MaxSteps;
        }

        // Two are taken off, so that most shapes fit without a second try.
        var steps = -1;
        for (; range < MapRadius; range *= 2)
        {
            steps++;
        }

        var latitude = Math.Abs(Center.Latitude);
        steps -= (latitude > NarrowLatitude ? 1 : 0) + (latitude > NarrowestLatitude ? 1 : 0);
        return Math.Clamp(steps, 1, GeoCell.MaxSteps);
    }

    /// <summary>The shape's borders in degrees, measured where the shape is widest.</summary>
    private (double West, double South, double East, double North) Borders()
    {
        var height = GeoPoint.ToDegrees(HalfHeight / GeoPoint.EarthRadius);
        var widest = Center.Latitude < 0 ? Center.Latitude - height : Center.Latitude + height;
        var width = GeoPoint.ToDegrees(HalfWidth / GeoPoint.EarthRadius / Math.Cos(GeoPoint.ToRadians(widest)));
        return (Center.Longitude - width, Center.Latitude - height, Center.Longitude + width, Center.Latitude + height);
    }
}
