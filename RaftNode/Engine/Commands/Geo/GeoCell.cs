namespace RaftNode.Commands.Geo;

/// <summary>
/// A geohash cell: the area that results from repeatedly halving the longitude and latitude ranges. See
/// https://en.wikipedia.org/wiki/Geohash
/// </summary>
/// <param name="Bits">The interleaved longitude and latitude bits. The last step is in the least significant bits.</param>
/// <param name="Steps">The precision, as a number of subdivision steps up to <see cref="MaxSteps"/>.</param>
internal readonly record struct GeoCell(ulong Bits, int Steps)
{
    /// <summary>
    /// The maximum geohash precision. Each step uses two bits, and a 52-bit geohash can be stored exactly in a double score.
    /// </summary>
    public const int MaxSteps = 26;

    private const ulong LatitudeBits = 0x5555_5555_5555_5555;

    /// <summary>The inclusive lower bound of the scores in this cell.</summary>
    public ulong FirstScore => Bits << (2 * (MaxSteps - Steps));

    /// <summary>The exclusive upper bound of the scores in this cell.</summary>
    public ulong EndScore => (Bits + 1) << (2 * (MaxSteps - Steps));

    /// <summary>Returns the cell that contains a point.</summary>
    /// <param name="point">The point.</param>
    /// <param name="steps">The precision. More steps produce a smaller cell.</param>
    /// <param name="maxLatitude">
    /// The latitude limit of the projection. The default is the Mercator limit that Redis uses for scores.
    /// </param>
    public static GeoCell Of(GeoPoint point, int steps, double maxLatitude = GeoPoint.MaxLatitude)
    {
        var scale = (double)(1UL << steps);
        var latitude = (point.Latitude + maxLatitude) / (2 * maxLatitude) * scale;
        var longitude = (point.Longitude + GeoPoint.MaxLongitude) / (2 * GeoPoint.MaxLongitude) * scale;
        return new GeoCell(Spread((uint)latitude) | (Spread((uint)longitude) << 1), steps);
    }

    /// <summary>Returns the full-precision cell that a sorted set score encodes.</summary>
    public static GeoCell Of(double score) => new((ulong)(long)score, MaxSteps);

    /// <summary>Returns the center point of the cell.</summary>
    public GeoPoint Center()
    {
        var (west, south, east, north) = GetBounds();
        return new GeoPoint(
            Math.Clamp((west + east) / 2, -GeoPoint.MaxLongitude, GeoPoint.MaxLongitude),
            Math.Clamp((south + north) / 2, -GeoPoint.MaxLatitude, GeoPoint.MaxLatitude));
    }

    /// <summary>Returns the bounds of the cell, in degrees.</summary>
    public (double West, double South, double East, double North) GetBounds()
    {
        var (latitude, longitude) = (Gather(Bits), Gather(Bits >> 1));
        return (
            GetBound(longitude, GeoPoint.MaxLongitude), GetBound(latitude, GeoPoint.MaxLatitude),
            GetBound(longitude + 1, GeoPoint.MaxLongitude), GetBound(latitude + 1, GeoPoint.MaxLatitude));
    }

    /// <summary>
    /// Returns the same-sized cell that is the given number of cells to the east and north, wrapping around at the edges of the map.
    /// </summary>
    public GeoCell Move(int east, int north)
    {
        var mask = (1U << Steps) - 1;
        var latitude = (Gather(Bits) + (uint)north) & mask;
        var longitude = (Gather(Bits >> 1) + (uint)east) & mask;
        return this with { Bits = Spread(latitude) | (Spread(longitude) << 1) };
    }

    private double GetBound(uint index, double max) => -max + (index * 1.0 / (1UL << Steps) * (max - -max));

    /// <summary>Spreads the bits of a value into the even bit positions of the result.</summary>
    private static ulong Spread(uint value)
    {
        ulong bits = value;
        bits = (bits | (bits << 16)) & 0x0000_ffff_0000_ffff;
        bits = (bits | (bits << 8)) & 0x00ff_00ff_00ff_00ff;
        bits = (bits | (bits << 4)) & 0x0f0f_0f0f_0f0f_0f0f;
        bits = (bits | (bits << 2)) & 0x3333_3333_3333_3333;
        return (bits | (bits << 1)) & LatitudeBits;
    }

    /// <summary>Extracts the bits at even positions and packs them together. This is the inverse of <see cref="Spread"/>.</summary>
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
