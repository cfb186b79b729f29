namespace RaftNode.Commands.Geo;

/// <summary>A place on earth, in degrees.</summary>
/// <param name="Longitude">East of Greenwich, west of it when negative.</param>
/// <param name="Latitude">North of the equator, south of it when negative.</param>
internal readonly record struct GeoPoint(double Longitude, double Latitude)
{
    public const double MaxLongitude = 180;

    /// <summary>The latitude at which maps in the projection of Mercator end. https://epsg.io/3857</summary>
    public const double MaxLatitude = 85.05112878;

    /// <summary>The radius of a ball that is about the earth, in metres.</summary>
    public const double EarthRadius = 6372797.560856;

    private const double Degree = Math.PI / 180;

    /// <summary>Whether sorted sets have a score for it.</summary>
    public bool IsInRange => Math.Abs(Longitude) <= MaxLongitude && Math.Abs(Latitude) <= MaxLatitude;

    public static double ToRadians(double degrees) => degrees * Degree;

    public static double ToDegrees(double radians) => radians / Degree;

    /// <summary>Returns the distance to another place, in metres. https://en.wikipedia.org/wiki/Haversine_formula</summary>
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

    /// <summary>Returns the distance to the latitude of another place, in metres.</summary>
    public double LatitudeDistanceTo(GeoPoint other) => EarthRadius * Math.Abs(ToRadians(other.Latitude) - ToRadians(Latitude));
}
