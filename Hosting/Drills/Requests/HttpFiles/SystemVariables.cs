using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;

namespace RedisTopologies.Hosting.Drills.Requests.HttpFiles;

/// <summary>Evaluates variables such as <c>{{$guid}}</c> for one request, or for one pass of a journey.</summary>
internal sealed partial class SystemVariables(TimeProvider time)
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking;

    private readonly ConcurrentDictionary<string, string> _values = new(StringComparer.Ordinal);

    [GeneratedRegex(
        @"^\$(?<name>[\w.]+)([\s(]+(?<min>-?\d{1,18})[\s,]+(?<max>-?\d{1,18})\)?|\(\)|"
        + """(\s+(?<format>rfc1123|iso8601|'.+'|".+"))?(\s+(?<offset>[-+]?\d{1,9})\s+(?<unit>ms|[yMwdhms]))?)$""",
        Options)]
    private static partial Regex Syntax { get; }

    /// <summary>Matches the parts of a Day.js format, which REST Client uses, that differ from a .NET format.</summary>
    [GeneratedRegex(@"\[[^\[\]]*\]|Y+|D+|SSS|A|Z", Options)]
    private static partial Regex DayJsToken { get; }

    /// <summary>Returns the value of a variable, or null if it isn't a valid system variable.</summary>
    public string? GetValue(Placeholder variable)
    {
        try
        {
            var value = Evaluate(Syntax.Match(variable.Expression).Groups);
            return value is null || variable.Key is null ? value : _values.GetOrAdd(variable.Key, value);
        }
        catch (Exception failure) when (failure is FormatException or ArgumentOutOfRangeException)
        {
            return null;
        }
    }

    private static long? GetNumber(Group group) => group.Success ? long.Parse(group.Value, CultureInfo.InvariantCulture) : null;

    private static DateTimeOffset Add(DateTimeOffset now, int offset, string unit) => unit switch
    {
        "y" => now.AddYears(offset),
        "M" => now.AddMonths(offset),
        "w" => now.AddDays(7.0 * offset),
        "d" => now.AddDays(offset),
        "h" => now.AddHours(offset),
        "m" => now.AddMinutes(offset),
        "s" => now.AddSeconds(offset),
        _ => now.AddMilliseconds(offset),
    };

    private static string Format(DateTimeOffset value, string format, bool isLocal) => value.ToString(
        format switch
        {
            "" or "iso8601" => isLocal ? "yyyy-MM-ddTHH:mm:sszzz" : "yyyy-MM-ddTHH:mm:ss.fffZ",
            "rfc1123" => "R",
            _ when format.AsSpan().ContainsAny("YDS") => DayJsToken.Replace(format[1..^1], ConvertDayJsToken),
            _ => format[1..^1],
        },
        CultureInfo.InvariantCulture);

    private static string ConvertDayJsToken(Match token) => token.Value switch
    {
        ['[', .. var literal, ']'] => $"'{literal}'",
        "SSS" => "fff",
        "A" => "tt",
        "Z" => "zzz",
        var other => other.ToLowerInvariant(),
    };

    private string? Evaluate(GroupCollection parts)
    {
        var now = Add(time.GetUtcNow(), (int)(GetNumber(parts["offset"]) ?? 0), parts["unit"].Value);
        var min = GetNumber(parts["min"]) ?? 0;
        return parts["name"].Value.ToLowerInvariant() switch
        {
            "guid" or "uuid" or "random.uuid" => $"{Guid.NewGuid()}",
            "randomint" or "random.integer" =>
                Random.Shared.NextInt64(min, Math.Max(GetNumber(parts["max"]) ?? int.MaxValue, min)).ToString(CultureInfo.InvariantCulture),
            "timestamp" => now.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture),
            "datetime" or "isotimestamp" => Format(now, parts["format"].Value, isLocal: false),
            "localdatetime" => Format(TimeZoneInfo.ConvertTime(now, time.LocalTimeZone), parts["format"].Value, isLocal: true),
            _ => null,
        };
    }
}
