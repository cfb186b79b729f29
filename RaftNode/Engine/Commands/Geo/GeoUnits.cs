using RaftNode.Store.Numbers;

namespace RaftNode.Commands.Geo;

/// <summary>Parses coordinates, distances, and distance units.</summary>
internal static class GeoUnits
{
    /// <summary>Parses a distance unit and returns its length in meters, or replies with an error.</summary>
    public static bool TryReadUnit(CommandContext context, int index, out double meters)
    {
        meters = context.Is(index, "m"u8) ? 1
            : context.Is(index, "km"u8) ? 1000
            : context.Is(index, "ft"u8) ? 0.3048
            : context.Is(index, "mi"u8) ? 1609.34
            : 0;
        if (meters == 0)
        {
            context.Fail("ERR unsupported unit provided. please use M, KM, FT, MI"u8);
        }

        return meters > 0;
    }

    /// <summary>Parses a longitude and latitude pair, or replies with an error.</summary>
    public static bool TryReadPoint(CommandContext context, int index, out GeoPoint point)
    {
        point = default;
        if (!TryReadNumber(context, index, Errors.NotAFloat, out var longitude)
            || !TryReadNumber(context, index + 1, Errors.NotAFloat, out var latitude))
        {
            return false;
        }

        point = new GeoPoint(longitude, latitude);
        if (!point.IsInRange)
        {
            context.Fail($"ERR invalid longitude,latitude pair {Text(longitude)},{Text(latitude)}");
        }

        return point.IsInRange;
    }

    public static bool TryReadNumber(CommandContext context, int index, ReadOnlySpan<byte> error, out double number)
    {
        if (DoubleText.TryParse(context[index], out number))
        {
            return true;
        }

        context.Fail(error);
        return false;
    }

    private static string Text(double number) => double.IsInfinity(number) ? number > 0 ? "inf" : "-inf" : $"{number:F6}";
}
