using System.Globalization;
using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Runtime;

/// <summary>A release of Redis or Valkey, and the versions of the RDB format that it writes and opens.</summary>
/// <param name="IsValkey">Valkey rather than Redis.</param>
/// <param name="Major">The first number of the version.</param>
/// <param name="Minor">The second one, or null for a tag such as <c>8</c>, which can be any release of its line.</param>
internal sealed partial record ServerRelease(bool IsValkey, int Major, int? Minor)
{
    private const int LastSharedFormat = 11;
    private const int FirstValkeyFormat = 80;

    /// <summary>The releases that brought a format. A release after the last one of its table may open any format of its server.</summary>
    private static readonly (Version Since, int Format)[] RedisFormats =
        [(new(7, 0), 10), (new(7, 2), 11), (new(7, 4), 12), (new(8, 6), 13), (new(8, 8), 14), (new(8, 10), 15)];

    private static readonly (Version Since, int Format)[] ValkeyFormats = [(new(7, 2), 11), (new(9, 0), FirstValkeyFormat)];

    /// <summary>The format that the release writes, or the oldest that it may write where that is not known.</summary>
    public int Format => FormatOf(new Version(Major, Minor ?? 0));

    private (Version Since, int Format)[] Formats => IsValkey ? ValkeyFormats : RedisFormats;

    /// <summary>Reads the answer to <c>--version</c>; null for another server, such as RaftNode.</summary>
    public static ServerRelease? OfProgram(string answer) => answer.Split(' ') switch
    {
        [.., var last] when last.StartsWith("RaftNode=", StringComparison.Ordinal) => null,
        ["Redis", "server", ['v', '=', .. var version], ..] => Parse(isValkey: false, version),
        ["Valkey", "server", ['v', '=', .. var version], ..] => Parse(isValkey: true, version),
        ["Server", ['v', '=', .. var version], ..] => Parse(isValkey: true, version),
        _ => null,
    };

    /// <summary>The release that an image's name and tag stand for; null for another image, or a tag such as <c>latest</c>.</summary>
    public static ServerRelease? OfImage(ContainerImage? image) => image?.Name.Split('/')[^1] switch
    {
        "redis" => Parse(isValkey: false, image.Tag),
        "valkey" => Parse(isValkey: true, image.Tag),
        _ => null,
    };

    /// <summary>Names the oldest server that opens a format.</summary>
    public static string NeededFor(int format)
    {
        var (name, formats) = format >= FirstValkeyFormat ? ("Valkey", ValkeyFormats) : ("Redis", RedisFormats);
        return formats.FirstOrDefault(row => row.Format >= format).Since is { } since
            ? $"{name} {since} or newer"
            : $"a {name} newer than {formats[^1].Since}";
    }

    /// <summary>Whether the release certainly does not open a format.</summary>
    public bool Refuses(int format)
    {
        var newest = new Version(Major, Minor ?? int.MaxValue);
        var isForeign = format > LastSharedFormat && IsValkey != (format >= FirstValkeyFormat);
        return isForeign || (newest <= Formats[^1].Since && format > FormatOf(newest));
    }

    public override string ToString() => $"{(IsValkey ? "Valkey" : "Redis")} {Major}{(Minor is null ? "" : ".")}{Minor}";

    private static ServerRelease? Parse(bool isValkey, string version) =>
        Numbers().Match(version).Groups is var numbers && Number(numbers["major"]) is { } major && major >= RedisFormats[0].Since.Major
            ? new(isValkey, major, Number(numbers["minor"]))
            : null;

    private static int? Number(Group digits) => digits.Success ? int.Parse(digits.Value, CultureInfo.InvariantCulture) : null;

    [GeneratedRegex(@"^(?<major>[0-9]{1,2})(\.(?<minor>[0-9]{1,2}))?\b", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Numbers();

    private int FormatOf(Version version) => Formats.LastOrDefault(row => row.Since <= version).Format;
}
