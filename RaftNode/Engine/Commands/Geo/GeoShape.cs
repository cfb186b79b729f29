namespace RaftNode.Commands.Geo;

/// <summary>The circular or rectangular area of a geospatial search.</summary>
/// <param name="Center">The center of the area.</param>
/// <param name="Width">The width of the box or the radius of the circle, in meters.</param>
/// <param name="Height">The height of the box or the radius of the circle, in meters.</param>
/// <param name="IsBox">Whether the shape is a box.</param>
internal readonly record struct GeoShape(GeoPoint Center, double Width, double Height, bool IsBox)
{
    /// <summary>Half the circumference of the Earth in the Mercator projection, in meters.</summary>
    private const double MapRadius = 20037726.37;

    /// <summary>The latitude, in degrees, above which the search uses larger cells, because cells get narrower toward the poles.</summary>
    private const double NarrowLatitude = 66;
    private const double NarrowestLatitude = 80;

    private double HalfWidth => IsBox ? Width / 2 : Width;

    private double HalfHeight => IsBox ? Height / 2 : Height;

    /// <summary>Returns whether a point is inside the shape. If it is, also returns its distance from the center, in meters.</summary>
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
    /// Computes the cells that cover the shape: the center cell and the neighbors that are needed, in the order that Redis searches them.
    /// </summary>
    /// <returns>The number of cells.</returns>
    public int Cover(Span<GeoCell> cells)
    {
        var (west, south, east, north) = GetBounds();
        var center = GeoCell.Of(Center, EstimateSteps());
        if (center.Steps > 1 && !Reaches(center, west, south, east, north))
        {
            center = GeoCell.Of(Center, center.Steps - 1);
        }

        // The comparisons are negated so that NaN bounds, such as those of an infinite radius, don't exclude any neighbor.
        var bounds = center.GetBounds();
        var areSmall = center.Steps > 1;
        var (needsWest, needsSouth) = (!areSmall || !(bounds.West < west), !areSmall || !(bounds.South < south));
        var (needsEast, needsNorth) = (!areSmall || !(bounds.East > east), !areSmall || !(bounds.North > north));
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

    /// <summary>
    /// Adds a neighboring cell unless it equals the previously added neighbor. At low precision, opposite neighbors can wrap around to the
    /// same cell.
    /// </summary>
    private static void Add(Span<GeoCell> cells, ref int count, GeoCell cell, bool isNeeded)
    {
        if (isNeeded && (count == 1 || cells[count - 1] != cell))
        {
            cells[count++] = cell;
        }
    }

    /// <summary>Returns whether a cell and its neighbors fully cover the given bounds.</summary>
    private static bool Reaches(GeoCell center, double west, double south, double east, double north) =>
        !(center.Move(0, 1).GetBounds().North < north) && !(center.Move(0, -1).GetBounds().South > south)
        && !(center.Move(1, 0).GetBounds().East < east) && !(center.Move(-1, 0).GetBounds().West > west);

    /// <summary>Estimates the highest geohash precision at which nine cells still cover the shape.</summary>
    private int EstimateSteps()
    {
        var range = IsBox ? Math.Sqrt((HalfWidth * HalfWidth) + (HalfHeight * HalfHeight)) : Width;
        if (range == 0)
        {
            return GeoCell.MaxSteps;
        }

        // Start at -1 instead of 1. Using two fewer steps makes the cells large enough to cover most shapes on the first attempt.
        var steps = -1;
        for (; range < MapRadius; range *= 2)
        {
            steps++;
        }

        var latitude = Math.Abs(Center.Latitude);
        steps -= (latitude > NarrowLatitude ? 1 : 0) + (latitude > NarrowestLatitude ? 1 : 0);
        return Math.Clamp(steps, 1, GeoCell.MaxSteps);
    }

    /// <summary>Returns the bounding box of the shape in degrees, using the latitude at which the shape spans the most longitude.</summary>
    private (double West, double South, double East, double North) GetBounds()
    {
        var height = GeoPoint.ToDegrees(HalfHeight / GeoPoint.EarthRadius);
        var widest = Center.Latitude < 0 ? Center.Latitude - height : Center.Latitude + height;
        var width = GeoPoint.ToDegrees(HalfWidth / GeoPoint.EarthRadius / Math.Cos(GeoPoint.ToRadians(widest)));
        return (Center.Longitude - width, Center.Latitude - height, Center.Longitude + width, Center.Latitude + height);
    }
}
