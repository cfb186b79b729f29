namespace RaftNode.Bench;

/// <summary>The settings from the command line.</summary>
/// <param name="Measure">The name of the measure to run.</param>
internal sealed record BenchSettings(string Measure)
{
    public const string Usage =
        "RaftNode.Bench throughput|group|failing-follower|long-value|migration|memory|expiry|snapshot|loading|connections"
        + "|starting|tests|log|tls|peak-memory|soak"
        + " [--rounds N] [--shorten N] [--setting LINE]"
        + " [--only TEST|PROGRAM] [--aof everysec|always] [--against FOLDER] [--members N] [--megabytes N]";

    /// <summary>The number of times that each is measured, by turns.</summary>
    public int Rounds { get; init; } = 5;

    /// <summary>Divides the requests of a round of throughput. On a shared machine many short rounds scatter less.</summary>
    public int Shorten { get; init; } = 1;

    /// <summary>The one load to measure, or null for all; the program to measure the start of.</summary>
    public string? Only { get; init; }

    /// <summary>The folder of another build of RaftNode, which replaces redis-server in throughput, memory and group; or null.</summary>
    public string? Against { get; init; }

    /// <summary>The number of members of the measured Raft group; the one of another build has three.</summary>
    public int Members { get; init; } = 3;

    /// <summary>The <c>maxmemory</c> of the memory measurements, in MiB.</summary>
    public int Megabytes { get; init; } = 128;

    /// <summary>Lines of redis.conf for both servers.</summary>
    public string[] Lines { get; init; } = [];

    /// <summary>Reads the command line.</summary>
    /// <exception cref="FormatException">An argument is not known.</exception>
    public static BenchSettings Parse(IReadOnlyList<string> arguments)
    {
        var settings = new BenchSettings(arguments.Count > 0 ? arguments[0] : throw new FormatException(Usage));
        for (var i = 1; i < arguments.Count; i += 2)
        {
            var value = i + 1 < arguments.Count ? arguments[i + 1] : throw new FormatException(Usage);
            settings = arguments[i] switch
            {
                "--rounds" when int.TryParse(value, out var rounds) && rounds > 0 => settings with { Rounds = rounds },
                "--members" when int.TryParse(value, out var members) && members is 3 or 5 or 7 => settings with { Members = members },
                "--shorten" when int.TryParse(value, out var divisor) && divisor is > 0 and <= 20 => settings with { Shorten = divisor },
                "--megabytes" when int.TryParse(value, out var size) && size > 0 => settings with { Megabytes = size },
                "--setting" => settings with { Lines = [.. settings.Lines, value] },
                "--only" => settings with { Only = value },
                "--against" when File.Exists(Path.Combine(value, "RaftNode.dll")) => settings with { Against = Path.GetFullPath(value) },
                "--aof" when value is "everysec" or "always" =>
                    settings with { Lines = [.. settings.Lines, "appendonly yes", $"appendfsync {value}"] },
                _ => throw new FormatException(Usage),
            };
        }

        return settings;
    }
}
