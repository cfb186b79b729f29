using System.Globalization;
using RedisLib.Resp;

namespace RaftNode.Commands.Geo;

/// <summary>Writes places and distances.</summary>
internal static class GeoWriter
{
    /// <summary>Room for three digits, the point and those after it, with a sign.</summary>
    private const int MaxCoordinateBytes = 32;

    /// <summary>Room for the distance between any two places, in the smallest unit.</summary>
    private const int MaxDistanceBytes = 32;

    private const int DistanceScale = 10_000;

    /// <summary>A distance with four digits after the point.</summary>
    public static void WriteDistance(this RespWriter reply, double distance)
    {
        // It is rounded as a whole number, as Redis does: the digits of the exact number may end otherwise.
        var scaled = (decimal)(long)Math.Round(distance * DistanceScale, MidpointRounding.ToEven);
        Span<byte> text = stackalloc byte[MaxDistanceBytes];
        (scaled / DistanceScale).TryFormat(text, out var length, "F4", CultureInfo.InvariantCulture);
        reply.WriteBulkString(text[..length]);
    }

    /// <summary>A longitude and a latitude.</summary>
    public static void WritePoint(this RespWriter reply, GeoPoint point)
    {
        reply.WriteArrayHeader(2);
        reply.WriteCoordinate(point.Longitude);
        reply.WriteCoordinate(point.Latitude);
    }

    /// <summary>Up to seventeen digits after the point, without zeros at the end.</summary>
    private static void WriteCoordinate(this RespWriter reply, double degrees)
    {
        Span<byte> text = stackalloc byte[MaxCoordinateBytes];
        degrees.TryFormat(text, out var length, "F17", CultureInfo.InvariantCulture);
        ReadOnlySpan<byte> digits = text[..length].TrimEnd((byte)'0').TrimEnd((byte)'.');
        reply.WriteDouble(digits.SequenceEqual("-0"u8) ? "0"u8 : digits);
    }
}
