namespace RaftNode.Bench;

/// <summary>The command-line settings for the benchmark.</summary>
/// <param name="Measure">The name of the benchmark to run.</param>
internal sealed record BenchSettings(string Measure)
{
    public const string Usage =
        "RaftNode.Bench throughput|group|failing-follower|long-value|migration|memory|expiry|snapshot|loading|connections"
        + "|starting|tests|tls|peak-memory|soak"
        + " [--rounds N] [--shorten N] [--setting LINE]"
        + " [--only TEST|PROGRAM] [--aof everysec|always] [--against FOLDER] [--members N] [--megabytes N]";

    /// <summary>Gets the number of interleaved measurement rounds.</summary>
    public int Rounds { get; init; } = 5;

    /// <summary>
    /// Gets the factor by which to reduce the work per round. On a shared machine, many short rounds give more stable results.
    /// </summary>
    public int Shorten { get; init; } = 1;

    /// <summary>
    /// Gets the name of the only workload to run, or <see langword="null"/> to run all. For the startup benchmark, this is the path of an
    /// additional executable.
    /// </summary>
    public string? Only { get; init; }

    /// <summary>
    /// Gets the directory of another RaftNode build to use as the baseline instead of redis-server in the throughput, memory and group
    /// benchmarks.
    /// </summary>
    public string? Against { get; init; }

    /// <summary>Gets the number of nodes in the measured Raft group. A baseline group from another build always has three nodes.</summary>
    public int Members { get; init; } = 3;

    /// <summary>Gets the <c>maxmemory</c> value for the memory benchmarks, in MiB.</summary>
    public int Megabytes { get; init; } = 128;

    /// <summary>Gets additional redis.conf lines that apply to both servers.</summary>
    public string[] Lines { get; init; } = [];

    /// <summary>Parses the command-line arguments.</summary>
    /// <exception cref="FormatException">An argument is unknown or invalid.</exception>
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
