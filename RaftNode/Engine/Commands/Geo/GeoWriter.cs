using System.Globalization;
using RedisLib.Resp;

namespace RaftNode.Commands.Geo;

/// <summary>Writes coordinates and distances to a reply.</summary>
internal static class GeoWriter
{
    /// <summary>
    /// The buffer size for a formatted coordinate, including the sign, three integer digits, the decimal point, and the fraction.
    /// </summary>
    private const int MaxCoordinateBytes = 32;

    /// <summary>The buffer size for a formatted distance. It fits the largest possible distance in the smallest unit.</summary>
    private const int MaxDistanceBytes = 32;

    private const int DistanceScale = 10_000;

    /// <summary>Writes a distance with four decimal places.</summary>
    public static void WriteDistance(this RespWriter reply, double distance)
    {
        // Scale and round to an integer first, as Redis does. Formatting the double directly could produce a different last digit.
        var scaled = (decimal)(long)Math.Round(distance * DistanceScale, MidpointRounding.ToEven);
        Span<byte> text = stackalloc byte[MaxDistanceBytes];
        (scaled / DistanceScale).TryFormat(text, out var length, "F4", CultureInfo.InvariantCulture);
        reply.WriteBulkString(text[..length]);
    }

    /// <summary>Writes a point as an array of longitude and latitude.</summary>
    public static void WritePoint(this RespWriter reply, GeoPoint point)
    {
        reply.WriteArrayHeader(2);
        reply.WriteCoordinate(point.Longitude);
        reply.WriteCoordinate(point.Latitude);
    }

    /// <summary>Writes a coordinate with up to 17 decimal places and no trailing zeros.</summary>
    private static void WriteCoordinate(this RespWriter reply, double degrees)
    {
        Span<byte> text = stackalloc byte[MaxCoordinateBytes];
        degrees.TryFormat(text, out var length, "F17", CultureInfo.InvariantCulture);
        ReadOnlySpan<byte> digits = text[..length].TrimEnd((byte)'0').TrimEnd((byte)'.');
        reply.WriteDouble(digits.SequenceEqual("-0"u8) ? "0"u8 : digits);
    }
}
