namespace RaftNode.Commands.Geo;

/// <summary>A part of the map, which is halved in both directions so many times. https://en.wikipedia.org/wiki/Geohash</summary>
/// <param name="Bits">Which half each time: east or west, north or south, by turns, the last one lowest.</param>
/// <param name="Steps">The number of halvings, up to <see cref="MaxSteps"/>.</param>
internal readonly record struct GeoCell(ulong Bits, int Steps)
{
    /// <summary>The score of a member has two bits for each step, and no more than a double holds exactly.</summary>
    public const int MaxSteps = 26;

    private const ulong LatitudeBits = 0x5555_5555_5555_5555;

    /// <summary>The least score of a member in it.</summary>
    public ulong FirstScore => Bits << (2 * (MaxSteps - Steps));

    /// <summary>The least score of a member behind it.</summary>
    public ulong EndScore => (Bits + 1) << (2 * (MaxSteps - Steps));

    /// <summary>The cell that a place is in.</summary>
    /// <param name="point">The place.</param>
    /// <param name="steps">The number of halvings, which says how small the cell is.</param>
    /// <param name="maxLatitude">
    /// The latitude at which the map ends in the north and south: for Redis's own scores not at the poles.
    /// </param>
    public static GeoCell Of(GeoPoint point, int steps, double maxLatitude = GeoPoint.MaxLatitude)
    {
        var scale = (double)(1UL << steps);
        var latitude = (point.Latitude + maxLatitude) / (2 * maxLatitude) * scale;
        var longitude = (point.Longitude + GeoPoint.MaxLongitude) / (2 * GeoPoint.MaxLongitude) * scale;
        return new GeoCell(Spread((uint)latitude) | (Spread((uint)longitude) << 1), steps);
    }

    /// <summary>The smallest cell, that of a score.</summary>
    public static GeoCell Of(double score) => new((ulong)(long)score, MaxSteps);

    /// <summary>The place in its middle.</summary>
    public GeoPoint Center()
    {
        var (west, south, east, north) = Borders();
        return new GeoPoint(
            Math.Clamp((west + east) / 2, -GeoPoint.MaxLongitude, GeoPoint.MaxLongitude),
            Math.Clamp((south + north) / 2, -GeoPoint.MaxLatitude, GeoPoint.MaxLatitude));
    }

    /// <summary>The cell's borders, in degrees.</summary>
    public (double West, double South, double East, double North) Borders()
    {
        var (latitude, longitude) = (Gather(Bits), Gather(Bits >> 1));
        return (
            Border(longitude, GeoPoint.MaxLongitude), Border(latitude, GeoPoint.MaxLatitude),
            Border(longitude + 1, GeoPoint.MaxLongitude), Border(latitude + 1, GeoPoint.MaxLatitude));
    }

    /// <summary>The cell of the same size so many further east and north; the map goes on at its other end.</summary>
    public GeoCell Move(int east, int north)
    {
        var mask = (1U << Steps) - 1;
        var latitude = (Gather(Bits) + (uint)north) & mask;
        var longitude = (Gather(Bits >> 1) + (uint)east) & mask;
        return this with { Bits = Spread(latitude) | (Spread(longitude) << 1) };
    }

    private double Border(uint index, double max) => -max + (index * 1.0 / (1UL << Steps) * (max - -max));

    /// <summary>Puts a zero before each bit.</summary>
    private static ulong Spread(uint value)
    {
        ulong bits = value;
        bits = (bits | (bits << 16)) & 0x0000_ffff_0000_ffff;
        bits = (bits | (bits << 8)) & 0x00ff_00ff_00ff_00ff;
        bits = (bits | (bits << 4)) & 0x0f0f_0f0f_0f0f_0f0f;
        bits = (bits | (bits << 2)) & 0x3333_3333_3333_3333;
        return (bits | (bits << 1)) & LatitudeBits;
    }

    /// <summary>Takes every second bit, from the lowest one on.</summary>
    private static uint Gather(ulong bits)
    {
        bits &= LatitudeBits;
        bits = (bits | (bits >> 1)) & 0x3333_3333_3333_3333;
        bits = (bits | (bits >> 2)) & 0x0f0f_0f0f_0f0f_0f0f;
        bits = (bits | (bits >> 4)) & 0x00ff_00ff_00ff_00ff;
        bits = (bits | (bits >> 8)) & 0x0000_ffff_0000_ffff;
        return (uint)(bits | (bits >> 16));
    }
}
