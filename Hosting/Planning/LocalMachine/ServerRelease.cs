using System.Globalization;
using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>Represents a Redis or Valkey version and the RDB versions that it can read and write.</summary>
/// <param name="IsValkey">Whether the server is Valkey rather than Redis.</param>
/// <param name="Major">The major version.</param>
/// <param name="Minor">The minor version, or null for a tag such as <c>8</c>, which can refer to any minor version.</param>
internal sealed partial record ServerRelease(bool IsValkey, int Major, int? Minor)
{
    private const int LastSharedFormat = 11;
    private const int FirstValkeyFormat = 80;

    /// <summary>
    /// The Redis releases that introduced each RDB version. Releases newer than the last entry are assumed to load any Redis RDB version.
    /// </summary>
    private static readonly (Version Since, int Format)[] RedisFormats =
        [(new(7, 0), 10), (new(7, 2), 11), (new(7, 4), 12), (new(8, 6), 13), (new(8, 8), 14), (new(8, 10), 15)];

    private static readonly (Version Since, int Format)[] ValkeyFormats = [(new(7, 2), 11), (new(9, 0), FirstValkeyFormat)];

    /// <summary>
    /// Gets the RDB version that this release writes. If the minor version is unknown, this is the lowest RDB version that it might write.
    /// </summary>
    public int Format => GetFormat(new Version(Major, Minor ?? 0));

    private (Version Since, int Format)[] Formats => IsValkey ? ValkeyFormats : RedisFormats;

    /// <summary>
    /// Parses the output of <c>--version</c>. Returns null for versions earlier than 7, and for servers other than Redis and Valkey, such
    /// as RaftNode.
    /// </summary>
    public static ServerRelease? FromVersionOutput(string output) => output.Split(' ') switch
    {
        [.., var last] when last.StartsWith("RaftNode=", StringComparison.Ordinal) => null,
        ["Redis", "server", ['v', '=', .. var version], ..] => Parse(isValkey: false, version),
        ["Valkey", "server", ['v', '=', .. var version], ..] => Parse(isValkey: true, version),
        ["Server", ['v', '=', .. var version], ..] => Parse(isValkey: true, version),
        _ => null,
    };

    /// <summary>
    /// Determines the server version from an image name and tag. Returns null for an unknown image or a tag such as <c>latest</c>.
    /// </summary>
    public static ServerRelease? FromImage(ContainerImage? image) => image?.Name.Split('/')[^1] switch
    {
        "redis" => Parse(isValkey: false, image.Tag),
        "valkey" => Parse(isValkey: true, image.Tag),
        _ => null,
    };

    /// <summary>Returns text that describes the minimum server version needed to load an RDB version.</summary>
    public static string DescribeRequiredVersion(int format)
    {
        var (name, formats) = format >= FirstValkeyFormat ? ("Valkey", ValkeyFormats) : ("Redis", RedisFormats);
        return formats.FirstOrDefault(entry => entry.Format >= format).Since is { } since
            ? $"{name} {since} or newer"
            : $"a {name} newer than {formats[^1].Since}";
    }

    /// <summary>Determines whether this release is known to be unable to load an RDB version.</summary>
    public bool Rejects(int format)
    {
        var newest = new Version(Major, Minor ?? int.MaxValue);
        var isForeign = format > LastSharedFormat && IsValkey != (format >= FirstValkeyFormat);
        return isForeign || (newest <= Formats[^1].Since && format > GetFormat(newest));
    }

    public override string ToString() => $"{(IsValkey ? "Valkey" : "Redis")} {Major}{(Minor is null ? "" : ".")}{Minor}";

    private static ServerRelease? Parse(bool isValkey, string version) =>
        Numbers().Match(version).Groups is var numbers && Number(numbers["major"]) is { } major && major >= RedisFormats[0].Since.Major
            ? new(isValkey, major, Number(numbers["minor"]))
            : null;

    private static int? Number(Group digits) => digits.Success ? int.Parse(digits.Value, CultureInfo.InvariantCulture) : null;

    [GeneratedRegex(@"^(?<major>[0-9]{1,2})(\.(?<minor>[0-9]{1,2}))?\b", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Numbers();

    private int GetFormat(Version version) => Formats.LastOrDefault(entry => entry.Since <= version).Format;
}
