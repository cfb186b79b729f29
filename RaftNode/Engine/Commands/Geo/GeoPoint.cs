namespace RaftNode.Commands.Geo;

/// <summary>A geographic position, in degrees.</summary>
/// <param name="Longitude">The longitude. Positive values are east of the prime meridian.</param>
/// <param name="Latitude">The latitude. Positive values are north of the equator.</param>
internal readonly record struct GeoPoint(double Longitude, double Latitude)
{
    public const double MaxLongitude = 180;

    /// <summary>The maximum latitude of the Web Mercator projection. See https://epsg.io/3857</summary>
    public const double MaxLatitude = 85.05112878;

    /// <summary>The radius of the Earth, modeled as a sphere, in meters.</summary>
    public const double EarthRadius = 6372797.560856;

    private const double Degree = Math.PI / 180;

    /// <summary>Whether the coordinates are within the range that can be encoded as a sorted set score.</summary>
    public bool IsInRange => Math.Abs(Longitude) <= MaxLongitude && Math.Abs(Latitude) <= MaxLatitude;

    public static double ToRadians(double degrees) => degrees * Degree;

    public static double ToDegrees(double radians) => radians / Degree;

    /// <summary>
    /// Returns the great-circle distance to another point, in meters. See https://en.wikipedia.org/wiki/Haversine_formula
    /// </summary>
    public double DistanceTo(GeoPoint other)
    {
        var v = Math.Sin((ToRadians(other.Longitude) - ToRadians(Longitude)) / 2);
        if (v == 0)
        {
            return LatitudeDistanceTo(other);
        }

        var (latitude, otherLatitude) = (ToRadians(Latitude), ToRadians(other.Latitude));
        var u = Math.Sin((otherLatitude - latitude) / 2);
        return 2 * EarthRadius * Math.Asin(Math.Sqrt((u * u) + (Math.Cos(latitude) * Math.Cos(otherLatitude) * v * v)));
    }

    /// <summary>Returns the north-south distance to another point, in meters.</summary>
    public double LatitudeDistanceTo(GeoPoint other) => EarthRadius * Math.Abs(ToRadians(other.Latitude) - ToRadians(Latitude));
}
